using System.Formats.Tar;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>A copy of the shell stands in for the executable: it has system libraries, and can print the name that started it.</summary>
// A child that another test is starting would inherit the copy while it is open for writing, and it could not be run.
[CollectionDefinition(nameof(NativeFormTests), DisableParallelization = true), Collection(nameof(NativeFormTests))]
public sealed class NativeFormTests : IDisposable
{
    private const string Id = "0123456789ab", Next = "ba9876543210";
    private const UnixFileMode Private = (UnixFileMode)0b111_000_000, Runnable = (UnixFileMode)0b111_101_101;

    private readonly string _root = Directory.CreateTempSubdirectory("mk-native-").FullName;

    public NativeFormTests()
    {
        foreach (var folder in (string[])["proc/7", "units"]) Directory.CreateDirectory($"{_root}/{folder}");
        File.Copy("/bin/sh", Download);
        File.SetUnixFileMode(Download, Private);
    }

    private string Download => $"{_root}/mk-linux-x64";

    private string Home => $"{_root}/builds";

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task The_file_alone_is_unpacked_for_its_first_sibling_and_can_then_be_overwritten()
    {
        var form = new NativeForm(Download, Build());
        Assert.Equal(($"{Home}/{Id}/lib", "ip"), (form.Folder, form.Provide("ip")));
        Assert.False(Path.Exists(Home));

        var store = form.Sibling("mk-store");
        await File.WriteAllTextAsync(Download, "another version");
        Assert.Equal($"{form.Folder}/mk-store\n", (await Tool.RunAsync(store, ["-c", "echo $0"])).Require());
        Assert.Equal(Runnable, File.GetUnixFileMode($"{Home}/{Id}/mk"));
        Assert.Equal("manual", await File.ReadAllTextAsync($"{Home}/{Id}/docs/start/install.md"));
    }

    [Fact]
    public void A_folder_is_used_as_it_is_only_if_it_has_all_links()
    {
        var package = Package();
        Assert.Equal($"{package}/mk-store", new NativeForm($"{package}/mk", Build()).Sibling("mk-store"));
        Assert.False(Path.Exists(Home));

        File.Delete($"{package}/mk-dns");
        File.WriteAllText($"{package}/mk-dns", "of another version");
        Assert.Equal(Build().Binaries, new NativeForm($"{package}/mk", Build()).Folder);
    }

    [Fact]
    public async Task Of_several_commands_at_once_only_one_copies_the_file() =>
        Assert.Single(await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(Build().Install))), copied => copied);

    [Fact]
    public void What_a_power_cut_has_damaged_is_made_again()
    {
        var build = Build();
        build.Install();
        foreach (var file in (string[])["lib/mk", "lib/mk.tmp", "examples/web.yaml"]) File.WriteAllText($"{Home}/{Id}/{file}", "");
        File.Delete($"{build.Binaries}/mk-store");
        build.Install();
        Assert.Equal(File.ReadAllBytes(Download), File.ReadAllBytes($"{build.Binaries}/mk-store"));
        Assert.Equal("example", File.ReadAllText($"{build.Examples}/web.yaml"));
        Assert.False(File.Exists($"{build.Binaries}/mk.tmp"));
    }

    [Fact]
    public void A_copy_that_has_lost_its_mode_is_made_again()
    {
        var build = Build();
        build.Install();
        File.SetUnixFileMode($"{build.Binaries}/mk", UnixFileMode.UserRead);
        build.Install();
        Assert.True(File.GetUnixFileMode($"{build.Binaries}/mk").HasFlag(UnixFileMode.OtherExecute));
    }

    [Theory]
    [InlineData("proc/7/cmdline", 2, true)]
    [InlineData("proc/7/maps", 2, true)]
    [InlineData("proc/7/mountinfo", 2, true)]
    [InlineData("units/mk-store.service", 2, true)]
    [InlineData("elsewhere", 0, true)]
    [InlineData("elsewhere", 2, false)]
    public void Another_build_is_kept_only_while_it_is_used(string mentionedIn, int hoursAgo, bool isKept)
    {
        Build().Install();
        var foreign = Directory.CreateDirectory($"{Home}/aaaaaaaaaaaa").FullName;
        File.SetLastWriteTimeUtc($"{Home}/{Id}/last-used", DateTime.UtcNow.AddHours(-hoursAgo));
        File.WriteAllText($"{_root}/{mentionedIn}", $"8:1 /builds/{Id}/lib /usr/share/dotnet");
        (Build() with { Id = Next }).Install();
        Assert.Equal((isKept, true), (Path.Exists($"{Home}/{Id}"), Path.Exists(foreign)));
    }

    [Theory]
    [InlineData(true, "XDG_DATA_HOME", "/data", "/var/lib/minikube-mk")]
    [InlineData(false, "XDG_DATA_HOME", "/data", "/data/minikube-mk")]
    [InlineData(false, "XDG_DATA_HOME", "data", "/home/ann/.local/share/minikube-mk")]
    [InlineData(true, "MK_BUILDS", "/data", "/data")]
    public void Each_user_has_a_folder_for_builds(bool isRoot, string variable, string value, string expected) =>
        Assert.Equal(expected,
            BuildFolder.HomeOf(isRoot, new Dictionary<string, string> { [variable] = value }.GetValueOrDefault, "/home/ann"));

    [Fact]
    public void A_folder_that_cannot_be_made_is_reported_with_the_remedy() => Assert.Contains("set MK_BUILDS",
        Assert.Throws<ClusterException>(() => (Build() with { Home = $"{Download}/builds" }).Install()).Message, StringComparison.Ordinal);

    [Fact]
    public void Hints_name_the_file_that_was_started()
    {
        var form = new NativeForm(Download, Build());
        var invocation = form.Describe(new Invocation(form.Folder, _root, _root) { NeedsSudo = true });
        Assert.Equal(("sudo ./mk-linux-x64 up", $"builds/{Id}/examples"), (invocation.Hint("mk up"), invocation.Examples));
        File.CreateSymbolicLink($"{_root}/mk", Download);
        Assert.Equal("mk", invocation.Command);
    }

    [Fact]
    public async Task The_image_has_links_into_the_mounted_folder_and_the_build_in_its_tag()
    {
        var form = new NativeForm(Download, Build());
        var image = await ProgramImage.OfAddonsAsync(form, form.Folder, CancellationToken.None);
        Assert.StartsWith($"docker.io/library/mk-addons:{Id}-", image.Name, StringComparison.Ordinal);
        Assert.Equal(form.Folder, image.DotnetRoot);
        Assert.All(Addon.All, addon =>
            Assert.Contains(new LayerEntry($"app/{addon.Program}", TarEntryType.SymbolicLink, Link: "/usr/share/dotnet/mk"), image.Files));
        Assert.All(["/ld-", "/libc.so", "/libssl.so", "/libcrypto.so"],
            (string name) => Assert.Contains(image.Files, file => file.Path.Contains(name, StringComparison.Ordinal)));
        Assert.True(ImageArchive.IsIntact(image.EnsureArchive(_root)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/mk")]
    public void A_package_that_pods_cannot_run_is_reported_with_the_remedy(string hidden)
    {
        var package = Package();
        File.SetUnixFileMode(package + hidden, Private);
        var error = Assert.Throws<ClusterException>(() => new NativeForm($"{package}/mk", Build()).ForPods([$"{package}/mk-dns"]));
        Assert.EndsWith($"chmod -R o+rX '{package}'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_keeps_its_build_until_it_is_deleted()
    {
        var (form, script) = (new NativeForm(Download, Build()), $"{_root}/etcd");
        Directory.CreateDirectory($"{_root}/proc");
        File.WriteAllText(script, $"exec {form.Sibling("mk-store")}");
        form.KeepFor(script);
        File.SetLastWriteTimeUtc($"{Home}/{Id}/last-used", DateTime.UnixEpoch);
        Build().Unused.Delete(Home);
        Assert.True(Directory.Exists(form.Folder));
        File.Delete(script);
        Build().Unused.Delete(Home);
        Assert.False(Directory.Exists(form.Folder));
    }

    private static IEnumerable<(string, Stream)> Documents()
    {
        yield return ("examples/web.yaml", new MemoryStream("example"u8.ToArray()));
        yield return ("docs/start/install.md", new MemoryStream("manual"u8.ToArray()));
    }

    private BuildFolder Build() => new(Home, Id, Download, ["mk", "mk-dns", "mk-store"], Documents())
    {
        Unused = new($"{_root}/proc", $"{_root}/units", TimeProvider.System),
    };

    private string Package()
    {
        var package = Build() with { Home = $"{_root}/package" };
        package.Install();
        return package.Binaries;
    }
}
