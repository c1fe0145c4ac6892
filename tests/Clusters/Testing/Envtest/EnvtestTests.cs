using System.Diagnostics;
using System.Net;
using System.Net.Http.Json;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using MiniKube.Testing.Host.Envtest;

namespace MiniKube.Testing.Tests.Envtest;

[UnsupportedOSPlatform("windows")]
public sealed class EnvtestTests : IDisposable
{
    private const string Pods = "api/v1/namespaces/default/pods";

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("mk-envtest-");

    private string Assets => Path.Combine(_root.FullName, "it's a $folder");

    public void Dispose() => _root.Delete(recursive: true);

    [Fact]
    public async Task The_programs_serve_a_suite_alone_and_with_nodes_and_leave_nothing()
    {
        var host = TestedPrograms.PathOf("mk-testing-host");
        Assert.Equal(Assets, await ShellAsync("""eval "$("$1" envtest "$2")" && printenv KUBEBUILDER_ASSETS""", host, Assets));
        Assert.Matches(@"(?m)^\s*--unsafe-no-fsync\b", await ShellAsync("\"$1/etcd\" --help", Assets));
        Assert.DoesNotContain("--insecure-port", await ShellAsync("\"$1/kube-apiserver\" --help", Assets), StringComparison.Ordinal);
        using var suite = new EnvtestSuite(_root.FullName);
        var etcd = await suite.StartEtcdAsync(Assets);

        var alone = await suite.StartApiServerAsync(Assets, nodes: "", "--feature-gates=WatchList=true", "--enable-aggregator-routing=true",
            "--runtime-config=batch/v1=false,apps/v1/daemonsets=false", "--enable-priority-and-fairness=false");
        await CheckFlagsAsync(suite.Admin);
        Assert.Empty(await NamesAsync(suite.Admin, "api/v1/nodes"));
        await PostAsync(suite.Admin, Pods, """{"metadata":{"name":"web"},"spec":{"containers":[{"name":"web","image":"web"}]}}""");
        await PostAsync(suite.Admin, "testing/kubeconfigs", """{"user":"alice"}""");
        Assert.Equal(0, await EnvtestSuite.StopAsync(alone));

        var whole = await suite.StartApiServerAsync(Assets, nodes: "2", "--cert-manager");
        Assert.Empty(await NamesAsync(suite.Admin, "apis/cert-manager.io/v1/certificates"));
        Assert.Equal(2, (await NamesAsync(suite.Admin, "api/v1/nodes")).Length);
        Assert.Contains("default", await NamesAsync(suite.Admin, "api/v1/namespaces/default/serviceaccounts"));
        await UntilEventAsync(suite.Admin, $"{Pods}?watch=true&fieldSelector=status.phase=Running");
        Assert.Equal((0, 0), (await EnvtestSuite.StopAsync(whole), await EnvtestSuite.StopAsync(etcd)));
        Assert.Empty(Directory.EnumerateFileSystemEntries(suite.TemporaryFolder));
    }

    /// <summary>awk plays the test binary. It starts each program through a shell, which waits for the program.</summary>
    [Fact]
    public async Task The_programs_end_when_their_suite_is_killed()
    {
        await ShellAsync("\"$1\" envtest \"$2\"", TestedPrograms.PathOf("mk-testing-host"), Assets);
        using var suite = new EnvtestSuite(_root.FullName)
        {
            Launcher = ["awk", """BEGIN { for (i = 1; i < ARGC; i++) line = line " \"$WORD" i "\""; system(line "; exit") }"""],
        };
        Process[] binaries = [await suite.StartEtcdAsync(Assets), await suite.StartApiServerAsync(Assets, nodes: "")];

        foreach (var binary in binaries) binary.Kill();

        Assert.All(await suite.ReadLogsAsync(),
            log => Assert.Contains("the process that started it has ended", log, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Only_its_own_files_are_replaced()
    {
        new AssetsFolder(Assets, ["/gone/mk-testing-host"]).Write("");
        Assert.Contains("/gone/mk-testing-host no longer exists", await ShellAsync("! \"$1/etcd\" 2>&1", Assets), StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(Assets, "kubectl"), "mine");

        var folder = new AssetsFolder(Assets, ["/bin/echo"]);
        folder.Write("");
        File.WriteAllText(Path.Combine(Assets, "kube-apiserver"), "original");

        Assert.Contains("kube-apiserver was not written by", Assert.Throws<IOException>(() => folder.Write("")).Message,
            StringComparison.Ordinal);
        Assert.Equal("etcd a b\nmineoriginal", await ShellAsync("""cd "$1" && sh etcd 'a b' && cat kubectl kube-apiserver""", Assets));
    }

    [Fact]
    public async Task Kubectl_is_the_real_one_or_else_mk()
    {
        var bin = _root.CreateSubdirectory("bin").FullName;
        var folder = new AssetsFolder(Assets, [Path.Combine(bin, "mk-testing-host")]);
        Assert.Contains("fails", folder.Write($"{Assets}:{bin}"), StringComparison.Ordinal);

        await ShellAsync("""echo 'echo mk "$@"' >"$1/mk" && chmod +x "$1/mk" && ln -s mk "$1/kubectl" """, bin);
        Assert.Contains("runs mk", folder.Write($"{Assets}:{bin}"), StringComparison.Ordinal);
        Assert.Equal("mk get", await ShellAsync("sh \"$1/kubectl\" get", Assets));

        await ShellAsync("""rm "$1/kubectl" && echo 'echo real "$@"' >"$1/kubectl" && chmod +x "$1/kubectl" """, bin);
        Assert.Null(folder.Write($"{Assets}:{bin}"));
        Assert.Equal("real get", await ShellAsync("sh \"$1/kubectl\" get", Assets));
    }

    private static async Task CheckFlagsAsync(HttpClient admin)
    {
        foreach (var path in (string[])["apis/batch", "apis/batch/v1", "apis/batch/v1/jobs", "apis/apps/v1/daemonsets"])
            Assert.Equal(HttpStatusCode.NotFound, (await admin.GetAsync(path)).StatusCode);
        Assert.DoesNotContain("batch", await admin.GetStringAsync("apis"), StringComparison.Ordinal);
        Assert.DoesNotContain("daemonsets", await admin.GetStringAsync("apis/apps/v1"), StringComparison.Ordinal);
        await UntilEventAsync(admin, "apis/apiregistration.k8s.io/v1/apiservices?watch=true&fieldSelector=metadata.name=v1.storage.k8s.io");
        Assert.DoesNotContain("v1.batch", await NamesAsync(admin, "apis/apiregistration.k8s.io/v1/apiservices"));
        using var served = await admin.GetAsync("apis/apps/v1/deployments");
        Assert.Equal((HttpStatusCode.OK, false), (served.StatusCode, served.Headers.Contains("X-Kubernetes-PF-FlowSchema-UID")));
    }

    private static async Task UntilEventAsync(HttpClient admin, string watch)
    {
        using var events = new StreamReader(await admin.GetStreamAsync($"{watch}&timeoutSeconds=300"));
        Assert.Contains("\"ADDED\"", await events.ReadLineAsync(), StringComparison.Ordinal);
    }

    private static async Task PostAsync(HttpClient admin, string path, string json)
    {
        using var response = await admin.PostAsJsonAsync(path, JsonNode.Parse(json));
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private static async Task<string[]> NamesAsync(HttpClient admin, string path) =>
        [.. JsonNode.Parse(await admin.GetStringAsync(path))!["items"]!.AsArray().Select(item => (string)item!["metadata"]!["name"]!)];

    private static async Task<string> ShellAsync(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", script, "sh", .. arguments]) { RedirectStandardOutput = true };
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        Assert.Equal(0, shell.ExitCode);
        return output.TrimEnd('\n');
    }
}
