using System.Text.Json;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Mk.Tests.Needs;

public sealed class AdmissionTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-needs-").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Fact]
    public void Every_command_with_a_state_folder_declares_its_needs()
    {
        var commands = CommandTree.Build(TimeProvider.System, MkKinds.Table).Descendants()
            .Where(c => c.Options.Any(o => o.Name == "--state")).ToList();
        Assert.Contains(commands, c => c.FullName() == "store members add");
        Assert.Empty(commands.Where(c => c.DeclaredNeeds() is null).Select(c => c.FullName()));
    }

    [Fact]
    public void Hints_have_sudo_for_the_commands_that_always_need_root() =>
        Assert.All(CommandTree.Build(TimeProvider.System, MkKinds.Table).Descendants(),
        c => Assert.Equal(c.DeclaredRoot() is { IsUnconditional: true }, Installation.NeedsRoot(c.FullName())));

    [Theory]
    [InlineData("up --simulated", false)]
    [InlineData("up --simulated=false", true)]
    [InlineData("store recover --yes", true)]
    [InlineData("download", false)]
    [InlineData("", false)]
    public void Hints_depend_on_whole_words_and_flags(string command, bool needsRoot) =>
        Assert.Equal(needsRoot, Installation.NeedsRoot(command));

    [Theory]
    [InlineData("compose", "ssh node-1", "docker compose exec")]
    [InlineData("compose", "down", "docker compose down")]
    [InlineData("compose", "mystery start", "`mk up`")]
    [InlineData("machine", "drill run all", "`mk kill`")]
    [InlineData("machine", "chaos", "`mk kill`")]
    [InlineData("machine", "trace pod/web", "`mk events`")]
    [InlineData("local", "token list", "`mk init`")]
    [InlineData("local", "kubeconfig", "state folder")]
    [InlineData("kubeadm", "upgrade", "`mk down`")]
    public void A_kind_that_lacks_a_need_refuses_before_root_is_asked_for(string kind, string line, string advice)
    {
        var refusal = RefusalOf(kind, line);
        Assert.Contains($"does not work on the {kind} cluster in {_paths.Root}", refusal, StringComparison.Ordinal);
        Assert.Contains(advice, refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "up")]
    [InlineData("local", "kill store-1")]
    [InlineData("local", "image ls")]
    [InlineData("compose", "drill run all")]
    [InlineData("machine", "token create")]
    [InlineData("machine", "store recover --yes")]
    public void Root_is_asked_for(string? kind, string line) =>
        Assert.Matches($"^this command needs root; run: .*mk {line} --state", RefusalOf(kind, line));

    [Theory]
    [InlineData(null, "up --simulated")]
    [InlineData(null, "image ls")]
    [InlineData("simulated", "down")]
    [InlineData("simulated", "kubeconfig")]
    [InlineData("compose", "down --help")]
    [InlineData("compose", "mystery list")]
    [InlineData("local", "store recover --yes")]
    [InlineData("machine", "token list")]
    [InlineData("machine", "store recover")]
    public void Any_user_is_admitted(string? kind, string line) => Assert.Null(RefusalOf(kind, line));

    [Fact]
    public void Any_user_may_recover_a_folder_of_their_own()
    {
        var parsed =
            CommandRunner.Parse(CommandTree.Build(TimeProvider.System, MkKinds.Table), ["store", "recover", "--yes", "--data-dir=copy"]);
        Assert.Null(ClusterChoice.Find(parsed));
        Assert.Null(Record.Exception(() => Admission.Admit(parsed, [], isRoot: false)));
    }

    private static ClusterSpec SpecOf(string kind) => kind switch
    {
        "kubeadm" => new ClusterSpec { Layout = "kubeadm" },
        "compose" => new ClusterSpec { ContainerNetwork = "10.90.0" },
        "machine" => new ClusterSpec { Machine = new MachineSpec { Name = "m1", Address = "127.0.0.1" } },
        "simulated" => new SimulationSpec().ToCluster(),
        _ => new ClusterSpec(),
    };

    private string? RefusalOf(string? kind, string line)
    {
        if (kind is not null) File.WriteAllText(_paths.SpecFile, JsonSerializer.Serialize(SpecOf(kind), JsonSerializerOptions.Web));
        string[] words = [.. line.Split(' '), "--state", _paths.Root];
        var parsed = CommandRunner.Parse(CommandTree.Build(TimeProvider.System, MkKinds.Table), words);
        return Record.Exception(() => Admission.Admit(parsed, words, isRoot: false))?.Message;
    }
}
