using Microsoft.AspNetCore.Http;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;

namespace MiniKube.Mk.Tests;

/// <summary>Runs whole command lines against an API server whose responses a test defines.</summary>
public abstract class ApiCommandTests : IAsyncLifetime
{
    /// <summary>The collection of all these tests: they read what commands print to the console, so they cannot run in parallel.</summary>
    public const string Collection = "console";

    private const string Resources = """
        {"items": [{"metadata": {}, "versions": [{"version": "v1", "resources": [
          {"resource": "configmaps", "scope": "Namespaced", "responseKind": {"kind": "ConfigMap"}, "verbs": ["list"]}
        ]}]}]}
        """;

    private readonly string _kubeconfig = Path.GetTempFileName();

    private protected FakeApi Api { get; private set; } = null!;

    protected string KubeconfigFlag => $"--kubeconfig={_kubeconfig}";

    public async ValueTask InitializeAsync()
    {
        Api = await FakeApi.StartAsync();
        await File.WriteAllTextAsync(_kubeconfig, $"""
            clusters:
            - name: a
              cluster:
                server: http://127.0.0.1:{Api.Port}
            contexts:
            - name: a
              context:
                cluster: a
            current-context: a
            """);
    }

    public virtual async ValueTask DisposeAsync()
    {
        await Api.DisposeAsync();
        File.Delete(_kubeconfig);
        GC.SuppressFinalize(this);
    }

    /// <summary>Sets the responses of a server that has only ConfigMaps.</summary>
    /// <param name="respond">Responds to all requests except discovery.</param>
    protected void ServeConfigMaps(Func<HttpContext, Task> respond) => Api.Handler = (http, _) => http.Request.Path.Value switch
    {
        "/api" => FakeApi.JsonAsync(http, Resources),
        "/apis" => FakeApi.JsonAsync(http, """{"items": []}"""),
        _ => respond(http),
    };

    /// <summary>Sets the responses of a server that has one kind, and accepts every change.</summary>
    /// <param name="objects">The response for each last segment of a path. All other lists are empty.</param>
    protected void ServeKind(string group, string kind, Dictionary<string, string> objects)
    {
        objects["apis"] = $$$"""
            {"items": [{"metadata": {"name": "{{{group}}}"}, "versions": [{"version": "v1", "resources": [
              {"resource": "{{{kind.ToLowerInvariant()}}}s", "singularResource": "{{{kind.ToLowerInvariant()}}}", "scope": "Namespaced",
               "responseKind": {"kind": "{{{kind}}}"}}]}]}]}
            """;
        Api.Handler = (http, _) =>
            FakeApi.JsonAsync(http, objects.GetValueOrDefault(http.Request.Path.Value!.Split('/')[^1], """{"items": []}"""));
    }

    /// <summary>The requests that would change something.</summary>
    private protected IReadOnlyList<SeenRequest> Changes() => [.. Api.Requests.Where(r => r.Method != "GET")];

    protected Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] arguments) =>
        RunExactlyAsync([.. arguments, KubeconfigFlag]);

    protected static async Task<(int ExitCode, string Output, string Error)> RunExactlyAsync(string[] arguments)
    {
        var (output, error) = (Console.Out, Console.Error);
        using var printed = new StringWriter();
        using var complained = new StringWriter();
        Console.SetOut(printed);
        Console.SetError(complained);
        try
        {
            var exitCode = await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System, MkKinds.Table), arguments);
            return (exitCode, printed.ToString(), complained.ToString());
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }
}
