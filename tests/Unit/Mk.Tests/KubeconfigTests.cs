using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Api.KubeConfigs;

namespace MiniKube.Mk.Tests;

/// <summary>Command lines with KUBECONFIG set to a missing file, the file "first" and the file "sub/second".</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class KubeconfigTests : IAsyncLifetime
{
    private const string Plugin = "apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never";
    private readonly string _folder = Directory.CreateTempSubdirectory("kubeconfigs").FullName;
    private readonly string? _variable = Environment.GetEnvironmentVariable("KUBECONFIG");
    private FakeApi _api = null!;

    private string First => Path.Combine(_folder, "first");

    private string Second => Path.Combine(_folder, "sub", "second");

    private IReadOnlyDictionary<string, string> Headers => _api.Requests.Last().Headers;

    public async ValueTask InitializeAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var certificate = new CertificateRequest("CN=api", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
        _api = await FakeApi.StartAsync(listen => listen.UseHttps(certificate));
        _api.Handler = (http, _) => FakeApi.JsonAsync(http, "{}");
        Directory.CreateDirectory(Path.GetDirectoryName(Second)!);
        SaveCluster($"server: 'https://127.0.0.1:{_api.Port}', insecure-skip-tls-verify: true");
        SaveUser("token: secret");
        Environment.SetEnvironmentVariable("KUBECONFIG", $"{_folder}/missing::{First}:{Second}");
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("KUBECONFIG", _variable);
        Directory.Delete(_folder, recursive: true);
        await _api.DisposeAsync();
    }

    [Theory]
    [InlineData("token: secret", "", "Authorization", "Bearer secret")]
    [InlineData("tokenFile: token", "", "Authorization", "Bearer from-file")]
    [InlineData("username: ann, password: pw", "", "Authorization", "Basic YW5uOnB3")]
    [InlineData("token: secret", "--user=other", "Authorization", "Bearer other")]
    [InlineData($"exec: {{command: 'false', {Plugin}}}", "--token=given", "Authorization", "Bearer given")]
    [InlineData("as: ann, as-user-extra: {a/b: [x]}", "", "Impersonate-Extra-a%2Fb", "x")]
    [InlineData("as: ann, as-groups: [team]", "--as=bob", "Impersonate-Group", "team")]
    [InlineData("as: ann", "--as-uid=7", "Impersonate-Uid", "7")]
    public async Task The_user_of_one_file_is_sent_to_the_cluster_of_another(string user, string option, string header, string value)
    {
        SaveUser(user);
        await File.WriteAllTextAsync(Path.Combine(_folder, "sub", "token"), "from-file\n");

        Assert.Equal("", (await RunAsync($"cluster-info {option}")).Error);
        Assert.Equal(value, Headers[header]);
    }

    /// <summary>The plugins would fail if they ran.</summary>
    [Theory]
    [InlineData("token: secret", "")]
    [InlineData("tokenFile: token", "")]
    [InlineData("username: ann, password: pw", "")]
    [InlineData("as: ann", "--token=given")]
    [InlineData("as: ann", "--username=ann --password=pw")]
    [InlineData($"exec: {{command: 'false', {Plugin}}}", "")]
    [InlineData("auth-provider: {name: oidc}", "")]
    public async Task A_server_without_TLS_gets_no_credentials(string user, string option)
    {
        await using var plain = await FakeApi.StartAsync();
        plain.Handler = _api.Handler;
        SaveUser(user);
        await File.WriteAllTextAsync(Path.Combine(_folder, "sub", "token"), "from-file\n");

        Assert.Equal("", (await RunAsync($"get --raw / --as=bob --server=http://127.0.0.1:{plain.Port} {option}")).Error);
        SaveCluster($"server: '127.0.0.1:{plain.Port}', insecure-skip-tls-verify: true");
        Assert.Equal("", (await RunAsync($"get --raw / --as=bob {option}")).Error);

        Assert.Equal(["bob", "bob"], plain.Requests.Select(request => request.Headers["Impersonate-User"]));
        Assert.DoesNotContain(plain.Requests, request => request.Headers.ContainsKey("Authorization"));
    }

    [Fact]
    public async Task A_redirect_does_not_take_the_token_elsewhere()
    {
        await using var other = await FakeApi.StartAsync();
        _api.Handler = (http, _) =>
        {
            http.Response.Redirect($"http://127.0.0.1:{other.Port}/");
            return Task.CompletedTask;
        };

        await RunAsync("get --raw /");

        Assert.NotEmpty(_api.Requests);
        Assert.DoesNotContain(other.Requests, request => request.Headers.ContainsKey("Authorization"));
    }

    [Fact]
    public async Task A_cluster_with_an_authority_cannot_also_skip_verification()
    {
        SaveCluster($"server: 'https://127.0.0.1:{_api.Port}', insecure-skip-tls-verify: true, certificate-authority-data: YWJj");

        Assert.Contains("with the insecure flag is not allowed", (await RunAsync("get --raw /")).Error, StringComparison.Ordinal);
        Assert.Empty(_api.Requests);
    }

    [Fact]
    public async Task Verbosity_masks_the_token()
    {
        var log = (await RunAsync("get --raw / -v 8 --token=secret-text")).Error;

        Assert.Contains("Authorization: Bearer <masked>", log, StringComparison.Ordinal);
        Assert.DoesNotContain("secret-text", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_plugin_gets_its_arguments_and_the_cluster_and_is_run_again_after_a_401()
    {
        var script = Path.Combine(_folder, "sub", "plugin");
        // A child writes it. A file that this process has open while another test forks could not be run.
        await Machinery.Cluster.Processes.Tool.RunAsync("sh", ["-c", "cat >\"$0\"", script], """
            #!/bin/sh
            echo "$KUBERNETES_EXEC_INFO" >>"$0.log"
            echo "{\"status\": {\"token\": \"$1-$WORD-$(wc -l <"$0.log")\"}}"
            """);
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        SaveUser($"exec: {{command: ./plugin, args: [a b], env: [{{name: WORD, value: c}}], provideClusterInfo: true, {Plugin}}}");
        _api.Handler = (http, _) => FakeApi.JsonAsync(http, "{}", _api.Requests.Count == 1 ? 401 : 200);

        Assert.Equal("", (await RunAsync("cluster-info")).Error);
        Assert.Equal(["Bearer a b-c-1", "Bearer a b-c-2"], _api.Requests.Select(r => r.Headers["Authorization"]));
        var request = JsonNode.Parse(File.ReadLines(script + ".log").First())!;
        var cluster = $$"""{"server":"https://127.0.0.1:{{_api.Port}}","insecure-skip-tls-verify":true,"config":null}""";
        Assert.Equal($$"""{"cluster":{{cluster}},"interactive":false}""", request["spec"]!.ToJsonString());
    }

    [Theory]
    [InlineData($"exec: {{command: no-such-plugin, installHint: Ask Ann., {Plugin}}}", "Ask Ann.")]
    [InlineData($"exec: {{command: 'false', {Plugin}}}", "getting credentials: exec: executable false failed with exit code 1")]
    [InlineData($"exec: {{command: echo, args: ['{{}}'], {Plugin}}}", "exec plugin didn't return a status field")]
    [InlineData("exec: {command: x, apiVersion: client.authentication.k8s.io/v1}",
        "interactiveMode must be specified for u to use exec authentication plugin")]
    [InlineData("auth-provider: {name: gcp}", "no Auth Provider found for name \"gcp\"")]
    [InlineData("token: 123", "token of user \"u\" has the wrong type")]
    public async Task Credentials_that_cannot_be_had_are_an_error(string user, string error)
    {
        SaveUser(user);

        Assert.EndsWith(error + "\n", (await RunAsync("cluster-info")).Error, StringComparison.Ordinal);
        Assert.Empty(_api.Requests);
    }

    [Fact]
    public async Task An_expired_ID_token_is_refreshed_and_stored()
    {
        static string Token(long expiry) => $"e30.{Base64Url.EncodeToString(Encoding.UTF8.GetBytes($"{{\"exp\":{expiry}}}"))}.c2ln";
        await using var provider = await FakeApi.StartAsync();
        var (issuer, fresh) = ($"http://127.0.0.1:{provider.Port}", Token(9_999_999_999));
        SaveUser($"auth-provider: {{name: oidc, config: {{idp-issuer-url: '{issuer}', id-token: {Token(1)}, refresh-token: old}}}}");
        provider.Handler = (http, _) =>
            FakeApi.JsonAsync(http, $$"""{"token_endpoint": "{{issuer}}/token", "id_token": "{{fresh}}", "refresh_token": "new"}""");

        Assert.Equal("", (await RunAsync("cluster-info")).Error);
        Assert.Equal($"Bearer {fresh}", Headers["Authorization"]);
        Assert.Equal("new", KubeConfigDocument.Load(Second).User("u")!.AuthProvider!.Config!["refresh-token"]);
    }

    /// <param name="expected">The start of a line in the changed file.</param>
    [Theory]
    [InlineData("use-context b", "Switched to context \"b\".", true, "current-context: b")]
    [InlineData("set-context --current --namespace=team", "Context \"a\" modified.", false, "    namespace: team")]
    [InlineData("set-context 1 --cluster=c", "Context \"1\" created.", true, "  name: \"1\"")]
    [InlineData("rename-context b z", "Context \"b\" renamed to \"z\".", false, "  name: z")]
    [InlineData("set-cluster c --certificate-authority=DIR/pki/ca", "Cluster \"c\" set.", true, "    certificate-authority: pki/ca")]
    [InlineData("set-credentials u --client-key=DIR/key", "User \"u\" set.", false, "    client-key: /")]
    [InlineData("set-credentials u --exec-command=x --exec-arg=a,b --exec-env=K=V", "User \"u\" set.", false, "      - b")]
    [InlineData("set clusters.a.example.server x", "Property \"clusters.a.example.server\" set.", true, "  name: a.example")]
    [InlineData("unset current-context", "Property \"current-context\" unset.", false, "current-context: \"\"")]
    [InlineData("delete-cluster c", "deleted cluster c from DIR/first", true, "clusters: null")]
    public async Task A_change_is_written_to_the_right_file(string command, string output, bool isInFirst, string expected)
    {
        var (changed, other) = isInFirst ? (First, Second) : (Second, First);
        var untouched = await File.ReadAllTextAsync(other);

        Assert.Equal((0, output.Replace("DIR", _folder, StringComparison.Ordinal) + "\n", ""), await RunAsync($"config {command}"));
        Assert.Contains("\n" + expected, await File.ReadAllTextAsync(changed), StringComparison.Ordinal);
        Assert.Equal(untouched, await File.ReadAllTextAsync(other));
        Assert.Empty(Directory.GetFiles(_folder, "*.lock", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_new_file_is_private_and_a_locked_one_is_left_alone()
    {
        Assert.Equal(0, (await RunAsync("config set-credentials u --token=x --kubeconfig=DIR/new/config")).ExitCode);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode($"{_folder}/new/config"));

        await File.WriteAllTextAsync(Second + ".lock", "");
        Assert.Equal((1, "", $"error: open {Second}.lock: file exists\n"), await RunAsync("config use-context b"));
        Assert.Equal("a\n", (await RunAsync("config current-context")).Output);
    }

    [Fact]
    public async Task The_view_is_merged_and_hides_secrets_unless_it_is_flattened()
    {
        SaveUser("token: secret, client-key: key");
        await File.WriteAllTextAsync(Path.Combine(_folder, "sub", "key"), "abc");
        const string View = "config view --minify -o jsonpath={.clusters[*].cluster.server},{.users[*].user}";

        Assert.Equal($$"""https://127.0.0.1:{{_api.Port}},{"client-key":"key","token":"REDACTED"}""", (await RunAsync(View)).Output);
        Assert.EndsWith("""{"client-key-data":"YWJj","token":"secret"}""", (await RunAsync($"{View} --flatten")).Output,
            StringComparison.Ordinal);
    }

    private void SaveCluster(string cluster) => File.WriteAllText(First, $"clusters: [{{name: c, cluster: {{{cluster}}} }}]");

    private void SaveUser(string user) => File.WriteAllText(Second, $$"""
        current-context: a
        clusters: [{name: c, cluster: {server: "http://127.0.0.1:1"} }]
        contexts: [{name: a, context: {cluster: c, user: u} }, {name: b, context: {cluster: c} }]
        users: [{name: u, user: { {{user}} } }, {name: other, user: {token: other} }]
        """);

    private async Task<(int ExitCode, string Output, string Error)> RunAsync(string line)
    {
        var (output, error) = (Console.Out, Console.Error);
        using var printed = new StringWriter();
        using var complained = new StringWriter();
        Console.SetOut(printed);
        Console.SetError(complained);
        try
        {
            var words = line.Replace("DIR", _folder, StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return (await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System, MkKinds.Table), words), printed.ToString(),
                complained.ToString());
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }
}
