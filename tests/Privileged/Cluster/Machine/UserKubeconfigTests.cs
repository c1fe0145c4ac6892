using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cluster.Tests.Machine;

public sealed class UserKubeconfigTests : IDisposable
{
    /// <summary>The user has another machine's cluster under the name that ours would get.</summary>
    private const string Own = """
        clusters: [{name: mk, cluster: {server: "https://other.example"}}]
        users: [{name: me, user: {token: secret}}]
        contexts: [{name: work, context: {cluster: mk, user: me}}]
        current-context: work
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-home-").FullName;
    private readonly StringWriter _warnings = new();
    private readonly ClusterPaths _paths;
    private readonly UserKubeconfig _kubeconfig;

    public UserKubeconfigTests()
    {
        _paths = new ClusterPaths($"{_folder}/state");
        _paths.CreateFolders();
        WriteAdmin("first");
        _kubeconfig = new UserKubeconfig(new SudoUser("root", 0, 0, _folder), _paths, new Progress(_warnings, TimeProvider.System));
    }

    private string Config => $"{_folder}/.kube/config";

    public void Dispose()
    {
        _warnings.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_new_file_is_private_and_goes_with_the_cluster()
    {
        Assert.Equal(("mk", true), await _kubeconfig.AddAsync(CancellationToken.None));
        Assert.Equal("https://10.89.0.1:6443 first", await CurrentAsync());
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Config));

        await _kubeconfig.RemoveAsync(CancellationToken.None);
        Assert.False(Directory.Exists($"{_folder}/.kube"));
    }

    [Fact]
    public async Task The_users_own_entries_stay_and_become_current_again()
    {
        Write(Own);
        Assert.Equal(("mk-2", true), await _kubeconfig.AddAsync(CancellationToken.None));
        await KubectlAsync("config set-context --current --namespace=shop");
        await _kubeconfig.RemoveAsync(CancellationToken.None);
        Assert.Equal("https://other.example secret", await CurrentAsync());
        Assert.Equal("work", await KubectlAsync("config get-contexts -o name"));
    }

    [Fact]
    public async Task A_second_start_renews_the_credentials_and_keeps_the_current_context()
    {
        Write(Own);
        await _kubeconfig.AddAsync(CancellationToken.None);
        await KubectlAsync("config use-context work");
        WriteAdmin("renewed");
        Assert.Equal(("mk-2", false), await _kubeconfig.AddAsync(CancellationToken.None));
        await KubectlAsync("config use-context mk-2");
        Assert.Equal("https://10.89.0.1:6443 renewed", await CurrentAsync());
    }

    [Fact]
    public async Task A_link_stays_a_link()
    {
        Directory.CreateDirectory($"{_folder}/.kube");
        await File.WriteAllTextAsync($"{_folder}/target", Own);
        File.CreateSymbolicLink(Config, "../target");
        await _kubeconfig.AddAsync(CancellationToken.None);
        await _kubeconfig.RemoveAsync(CancellationToken.None);
        Assert.NotNull(new FileInfo(Config).LinkTarget);
        Assert.True(JsonNode.DeepEquals(YamlDocuments.Parse(Own)[0], YamlDocuments.Parse(await File.ReadAllTextAsync(Config))[0]));
    }

    [Theory]
    [InlineData("clusters: [")]
    [InlineData("clusters: 3")]
    [InlineData("- a list")]
    public async Task A_broken_file_is_left_alone(string text)
    {
        Write(text);
        Assert.Null(await _kubeconfig.AddAsync(CancellationToken.None));
        Assert.Equal(text, await File.ReadAllTextAsync(Config));
        Assert.Contains($"{Config} was not updated", _warnings.ToString(), StringComparison.Ordinal);
    }

    private void Write(string text) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory($"{_folder}/.kube").FullName, "config"), text);

    private void WriteAdmin(string token) => File.WriteAllText(_paths.AdminKubeconfig,
        $"clusters: [{{name: mk, cluster: {{server: 'https://10.89.0.1:6443'}}}}]\nusers: [{{name: admin, user: {{token: {token}}}}}]");

    private Task<string> CurrentAsync() =>
        KubectlAsync("config view --minify --raw -o jsonpath='{.clusters[0].cluster.server} {.users[0].user.token}'");

    private async Task<string> KubectlAsync(string arguments) =>
        (await Tool.RunAsync("sh", ["-c", $"kubectl --kubeconfig {Config} {arguments}"])).Require().Trim();
}
