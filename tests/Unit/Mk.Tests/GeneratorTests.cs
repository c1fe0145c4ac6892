using System.Text.Json.Nodes;
using MiniKube.Machinery.Formats;

namespace MiniKube.Mk.Tests;

/// <summary>What the subcommands of <c>mk create</c>, and <c>mk auth can-i</c>, send.</summary>
[Collection(Collection)]
public sealed class GeneratorTests : ApiCommandTests
{
    private const string Core = """
        {"items": [{"metadata": {}, "versions": [{"version": "v1", "resources": [
          {"resource": "pods", "scope": "Namespaced", "responseKind": {"kind": "Pod"}},
          {"resource": "nodes", "scope": "Cluster", "responseKind": {"kind": "Node"}},
          {"resource": "secrets", "scope": "Namespaced", "responseKind": {"kind": "Secret"}},
          {"resource": "services", "scope": "Namespaced", "responseKind": {"kind": "Service"}, "shortNames": ["svc"]}
        ]}]}]}
        """;

    private const string Groups = """
        {"items": [
          {"metadata": {"name": "apps"}, "versions": [{"version": "v1", "resources": [
            {"resource": "deployments", "scope": "Namespaced", "responseKind": {"kind": "Deployment"}}]}]},
          {"metadata": {"name": "policy"}, "versions": [{"version": "v1", "resources": [
            {"resource": "poddisruptionbudgets", "scope": "Namespaced", "responseKind": {"kind": "PodDisruptionBudget"}}]}]},
          {"metadata": {"name": "rbac.authorization.k8s.io"}, "versions": [{"version": "v1", "resources": [
            {"resource": "roles", "scope": "Namespaced", "responseKind": {"kind": "Role"}},
            {"resource": "rolebindings", "scope": "Namespaced", "responseKind": {"kind": "RoleBinding"}}]}]}
        ]}
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-create-");

    public override ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return base.DisposeAsync();
    }

    [Theory]
    [InlineData("create role r --verb=list --resource=deployments,pod,svc", "rules",
        """[{"apiGroups":[""],"resources":["pods","services"],"verbs":["list"]},{"apiGroups":["apps"],"resources":["deployments"],"verbs":["list"]}]""")]
    [InlineData("create role r --verb=get,* --resource=deployment/scale --resource-name=a,b", "rules",
        """[{"apiGroups":["apps"],"resourceNames":["a,b"],"resources":["deployments/scale"],"verbs":["*"]}]""")]
    [InlineData("create role r --verb=impersonate --resource=users", "rules",
        """[{"apiGroups":[""],"resources":["users"],"verbs":["impersonate"]}]""")]
    [InlineData("create rolebinding b --role=r --user=CN=jo,O=shop --group=a,b", "subjects",
        """[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"CN=jo,O=shop"},{"apiGroup":"rbac.authorization.k8s.io","kind":"Group","name":"a,b"}]""")]
    [InlineData("create pdb p --min-available=1 --selector=app,tier==web", "spec",
        """{"minAvailable":1,"selector":{"matchExpressions":[{"key":"app","operator":"Exists"}],"matchLabels":{"tier":"web"}}}""")]
    [InlineData("auth can-i get nodes", "spec", """{"resourceAttributes":{"namespace":"default","resource":"nodes","verb":"get"}}""")]
    public async Task The_request_says_what_the_flags_mean(string line, string member, string expected)
    {
        await RunOnServerAsync(line.Split(' '));

        Assert.Equal(expected, SortedJson.Write(Sent()[member]));
    }

    [Theory]
    [InlineData("create role r --verb=list --resource=podz", "the server doesn't have a resource type \"podz\"")]
    [InlineData("create role r --verb=bind --resource=pods", "error: can not perform 'bind' on 'pods' in group ''")]
    [InlineData("create token robot --bound-object-name=p",
        "error: --bound-object-name can only be set if --bound-object-kind is provided")]
    [InlineData("auth can-i get /logs --subresource=x", "error: --subresource can not be used with NonResourceURL")]
    [InlineData("auth can-i get pods --list", "error: list option must be specified with no arguments")]
    public async Task A_line_that_would_mean_something_else_is_refused(string line, string error)
    {
        var (exitCode, _, printed) = await RunOnServerAsync(line.Split(' '));

        Assert.Equal((1, error + "\n"), (exitCode, printed));
        Assert.Empty(Changes());
    }

    [Fact]
    public async Task A_value_of_an_env_file_keeps_its_trailing_spaces()
    {
        var file = Path.Combine(_folder.FullName, "app.env");
        await File.WriteAllTextAsync(file, "\uFEFF  A=b \r\n# comment\n");

        await RunOnServerAsync("create", "secret", "generic", "s", $"--from-env-file={file}");

        Assert.Equal("""{"A":"YiA="}""", SortedJson.Write(Sent()["data"]));
    }

    [Fact]
    public async Task A_tls_secret_needs_a_certificate()
    {
        var file = Path.Combine(_folder.FullName, "notes");
        await File.WriteAllTextAsync(file, "text");

        var (_, _, error) = await RunOnServerAsync("create", "secret", "tls", "s", $"--cert={file}", $"--key={file}");

        Assert.Equal("error: tls: failed to find any PEM data in certificate input\n", error);
        Assert.Empty(Changes());
    }

    [Fact]
    public async Task A_dry_run_on_the_client_needs_no_server()
    {
        var (_, output, _) = await RunAsync("create", "secret", "generic", "s", "--dry-run=client");

        Assert.Equal("secret/s created (dry run)\n", output);
        Assert.Empty(Api.Requests);
    }

    private JsonNode Sent() => JsonNode.Parse(Assert.Single(Changes()).Body)!;

    private Task<(int ExitCode, string Output, string Error)> RunOnServerAsync(params string[] words)
    {
        Api.Handler = (http, body) =>
            FakeApi.JsonAsync(http, http.Request.Path.Value switch { "/api" => Core, "/apis" => Groups, _ => body });
        return RunAsync(words);
    }
}
