using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;

namespace MiniKube.Cluster.Tests;

public sealed class InstallationTests : IDisposable
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private readonly string _root = Directory.CreateTempSubdirectory("mk-installation-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void Hints_in_a_source_tree_are_relative()
    {
        Create("mk");
        Create("deploy/examples/web.yaml");
        var invocation = new Invocation($"{_root}/artifacts/bundle/", _root, "");
        Assert.Equal(("./mk", "./mk", "deploy/examples"), (invocation.Command, invocation.RootCommand, invocation.Examples));
        invocation = invocation with { Folder = $"{_root}/deploy", NeedsSudo = true };
        Assert.Equal(($"{_root}/mk", $"sudo {_root}/mk", "examples"), (invocation.Command, invocation.RootCommand, invocation.Examples));
    }

    [Theory]
    [InlineData("/")]
    [InlineData(null)]
    public void Paths_are_absolute_elsewhere_and_quoted(string? folder)
    {
        var invocation = Package("Ann's $1") with { Folder = folder };
        Assert.Equal($@"'{_root}/Ann'\''s $1'/mk", invocation.Command);
        Assert.Equal($@"'{_root}/Ann'\''s $1/examples'", invocation.Examples);
    }

    [Fact]
    public void The_name_is_enough_only_if_the_shell_finds_this_program()
    {
        var invocation = Package("package") with { NeedsSudo = true };
        Directory.CreateDirectory($"{_root}/bin");
        File.CreateSymbolicLink($"{_root}/bin/mk", "../package/mk");
        Create("other/mk");
        var found = invocation with { SearchPath = $"{_root}/missing:{_root}/bin:{_root}/other" };
        Assert.Equal(("mk", $"sudo {_root}/bin/mk"), (found.Command, found.RootCommand));
        var hidden = invocation with { SearchPath = $"{_root}/other:{_root}/bin" };
        Assert.Equal($"{_root}/package/mk", hidden.Command);
        Assert.Equal($"{_root}/bin/mk", (hidden with { Launcher = $"{_root}/bin/mk" }).Command);
    }

    [Theory]
    [InlineData("see `mk logs store-1`, or run `mk up`", "see `./mk logs store-1`, or run `sudo ./mk up`")]
    [InlineData("restart it first: mk stop a && mk start a", "restart it first: sudo ./mk stop a && sudo ./mk start a")]
    [InlineData("`mk up`, or `mk up --simulated`", "`sudo ./mk up`, or `./mk up --simulated`")]
    [InlineData("mk store backups; mk status", "./mk store backups; ./mk status")]
    [InlineData("`mk mystery list`, `mk mystery end`", "`./mk mystery list`, `sudo ./mk mystery end`")]
    [InlineData("`mk drill list`, `mk drill run all`", "`./mk drill list`, `sudo ./mk drill run all`")]
    [InlineData("started by an older mk; see /var/lib/mk or \"mk up\"", "started by an older mk; see /var/lib/mk or \"mk up\"")]
    [InlineData("kubectl delete role 'a; mk up' \"b: mk up\"", "kubectl delete role 'a; mk up' \"b: mk up\"")]
    public void Commands_in_messages_can_be_typed(string text, string expected) =>
        Assert.Equal(expected, (Package("p") with { Folder = $"{_root}/p", NeedsSudo = true }).Hint(text));

    [Fact]
    public void A_build_of_the_Debian_package_has_the_command_and_the_examples_of_the_package()
    {
        Create("home/examples/web.yaml");
        Create("home/builds/1/lib/mk");
        File.CreateSymbolicLink($"{_root}/home/mk", "builds/1/lib/mk");
        var invocation = new Invocation($"{_root}/home/builds/1/lib/", "/", "");
        Assert.Equal(($"{_root}/home/mk", $"{_root}/home/examples"), (invocation.Command, invocation.Examples));
    }

    [Fact]
    public void Hints_in_a_container_stay_as_they_are() =>
        Assert.Equal("run `mk up`", new Invocation($"{_root}/opt/mk/bin", "/clone", "").Hint("run `mk up`"));

    [Fact]
    public void Every_user_of_a_pod_may_start_a_program_that_NuGet_installed()
    {
        File.SetUnixFileMode(Create("mk-dns"), Owner);
        Assert.Equal(Convert.ToInt32("755", 8), (int)ProgramImage.Entry("app/mk-dns", $"{_root}/mk-dns").Mode);
    }

    [Fact]
    public void A_runtime_that_pods_cannot_read_is_refused_with_the_remedy()
    {
        var library = Create("shared/libcoreclr.so");
        File.SetUnixFileMode(_root, Owner | UnixFileMode.OtherExecute);
        File.SetUnixFileMode(library, Owner | UnixFileMode.OtherRead);
        ProgramImage.RequireReadable(_root, $"{_root}/shared");
        File.SetUnixFileMode(library, Owner);
        var error = Assert.Throws<ClusterException>(() => ProgramImage.RequireReadable(_root, $"{_root}/shared"));
        Assert.EndsWith($"chmod -R o+rX '{_root}'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Add_ons_mount_a_runtime_in_any_folder()
    {
        var image = new ProgramImage("docker.io/library/mk-addons:1", "/home/zoë/a, b: {c} #1/dotnet", []);
        var pod = AddonManifest.Read("dns", image, "/volumes").Select(o => o["spec"]?["template"]?["spec"]).OfType<JsonObject>().Single();
        Assert.Equal(image.DotnetRoot, (string?)pod["volumes"]![0]!["hostPath"]!["path"]);
    }

    private Invocation Package(string name)
    {
        Create($"{name}/lib/mk");
        Create($"{name}/examples/web.yaml");
        File.CreateSymbolicLink($"{_root}/{name}/mk", "lib/mk");
        return new Invocation($"{_root}/{name}/lib/", "/", "");
    }

    private string Create(string file)
    {
        var path = Path.Combine(_root, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, "");
        return path;
    }
}
