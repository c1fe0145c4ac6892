using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Simulated;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Machine;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Mk.Tests.Simulated;

/// <summary>Commands on the state folder of a simulated cluster that is not running.</summary>
public sealed class SimulatedCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-simulated-").FullName;
    private readonly ClusterPaths _simulated;
    private readonly ClusterPaths _real;

    public SimulatedCommandTests()
    {
        _simulated = Create("simulated", new SimulationSpec { ApiPort = 1, StorePort = 2, StorePeerPort = 3 }.ToCluster());
        _real = Create("real", new ClusterSpec());
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("ssh", "node-1", "mk describe node")]
    [InlineData("image load", "web:1", "any image")]
    [InlineData("cut", "host", "mk fault")]
    [InlineData("mystery start", "launch-day", "a real cluster")]
    [InlineData("drill run", "all", "mk fault")]
    [InlineData("store members remove", "1", "single member")]
    [InlineData("store backups create", "", "mk store snapshot save")]
    [InlineData("init", "", "this machine only")]
    public void What_cannot_work_is_refused_with_an_alternative(string name, string arguments, string alternative)
    {
        var error = Assert.Throws<CommandException>(() => Admission.CheckCluster(Parse($"{name} {arguments}", _simulated)));
        Assert.StartsWith($"\"{name}\" does not work on the simulated cluster in {_simulated.Root}", error.Message,
            StringComparison.Ordinal);
        Assert.Contains(alternative, error.Message, StringComparison.Ordinal);
        Assert.True(Parse($"{name} {arguments}", _real).CommandResult.Command
            .WorksIn(name == "init" ? MkCluster.Kind("machine") : MkCluster.Kind("local")));
    }

    [Theory]
    [InlineData("down", "--wipe", true)]
    [InlineData("kill", "node-1", true)]
    [InlineData("store members", "", true)]
    [InlineData("store members remove", "1 --endpoints=127.0.0.1:1", false)]
    [InlineData("store backups", "--backup-url=s3://bucket", false)]
    public void Other_commands_are_admitted(string name, string arguments, bool isSimulated) =>
        Assert.Equal(isSimulated ? MkCluster.Kind("simulated") : null, Admission.CheckCluster(Parse($"{name} {arguments}", _simulated)));

    [Theory]
    [InlineData("--stores=1", "--stores does not apply")]
    [InlineData("--kubelet-arg=v=2", "--kubelet-arg does not apply")]
    [InlineData("--layout=kubeadm", "--layout does not apply")]
    [InlineData("--simulated --dual-stack", "--dual-stack does not apply")]
    [InlineData("--registry-mirror=none", "--registry-mirror does not apply")]
    [InlineData("--simulated=false", "has a simulated cluster")]
    [InlineData("--gpus 8,colour=red", "--gpus: \"colour\" is unknown")]
    [InlineData("--nodes=10001", "between 0 and 10000")]
    [InlineData("--controllers=none --controllers=job-controller", "--controllers needs values")]
    [InlineData("--load-balancer-pool nodes", "--load-balancer-pool nodes needs real nodes")]
    [InlineData("--load-balancer-pool 192.0.2.9/24", "--load-balancer-pool must be a network")]
    public async Task Up_refuses_by_name_and_changes_nothing(string flags, string message)
    {
        var before = await File.ReadAllTextAsync(_simulated.SpecFile);
        Assert.Contains(message, await ErrorAsync($"up {flags}", _simulated), StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllTextAsync(_simulated.SpecFile));
    }

    [Theory]
    [InlineData("--simulated", "has a real cluster")]
    [InlineData("--gpus 8", "--gpus applies only to a simulated cluster")]
    [InlineData("--disable-scheduler", "--disable-scheduler applies only to a simulated cluster")]
    public async Task A_real_cluster_does_not_become_simulated(string flags, string message) =>
        Assert.Contains(message, await ErrorAsync($"up {flags}", _real), StringComparison.Ordinal);

    [Fact]
    public async Task A_folder_with_other_files_is_not_taken_over()
    {
        var project = Directory.CreateDirectory(Path.Combine(_folder, "project"));
        await File.WriteAllTextAsync(Path.Combine(project.FullName, ".notes"), "mine");
        Assert.Contains("other files", await ErrorAsync("up --simulated", new(project.FullName)), StringComparison.Ordinal);
        Assert.Single(project.EnumerateFileSystemInfos());
    }

    [Fact]
    public void Of_two_clusters_the_real_one_is_meant_but_never_wiped_unasked()
    {
        var both = new DefaultFolders(_real, _simulated);
        Assert.Equal(_real, both.Chosen);
        Assert.Equal(_simulated, (both with { Real = new ClusterPaths(_folder) }).Chosen);
        Assert.Equal(_folder, new DefaultFolders(new ClusterPaths(_folder), _real).Chosen.Root);
        var wipe = CommandTree.Build(TimeProvider.System, MkKinds.Table).Parse("down --wipe");
        Assert.Contains(_simulated.Root, Assert.Throws<CommandException>(() => ClusterChoice.NameChoice(both, "down", wipe)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_are_kept_until_they_are_given_again()
    {
        var options = new SimulatedOptions(new ComponentOptions());
        var command = new RootCommand();
        foreach (var option in options.All.Concat(options.OfComponents)) command.Options.Add(option);
        var first = options.Apply(
            command.Parse("--controllers=*,-job-controller --kube-apiserver-arg=a=1,2 --kube-apiserver-arg=--b"), new SimulationSpec());
        Assert.Equal(new SimulationSpec { Controllers = ["*", "-job-controller"], ApiServerFlags = ["--a=1,2", "--b"] }, first);
        Assert.Equal(first, ClusterSpec.Load(Create("saved", first.ToCluster()))!.Simulation);
        Assert.Equal(first with { ApiServerFlags = [] }, options.Apply(command.Parse("--kube-apiserver-arg=none"), first));
    }

    /// <summary>Such a release ignores the member that it does not know.</summary>
    [Fact]
    public void A_release_without_simulated_clusters_refuses_the_spec() => Assert.Contains("layout must be",
        Assert.Throws<ClusterException>((ClusterSpec.Load(_simulated)! with { Simulation = null }).Plan.Validate).Message,
        StringComparison.Ordinal);

    private static ParseResult Parse(string words, ClusterPaths paths) =>
        CommandTree.Build(TimeProvider.System, MkKinds.Table)
            .Parse([.. words.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--state", paths.Root]);

    private static async Task<string> ErrorAsync(string words, ClusterPaths paths) => (await Assert.ThrowsAnyAsync<Exception>(
        () => Parse(words, paths).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false }))).Message;

    private ClusterPaths Create(string name, ClusterSpec spec)
    {
        var paths = new ClusterPaths(Path.Combine(_folder, name));
        MachineFolder.Create(MkCluster.Of(spec, paths, TimeProvider.System));
        return paths;
    }
}
