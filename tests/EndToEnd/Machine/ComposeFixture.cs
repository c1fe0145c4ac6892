namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The cluster in containers, built and started with <c>docker compose up</c> as in the README, but with its own port, network and
/// project name.</summary>
public sealed class ComposeFixture(DockerEngine engine) : IAsyncLifetime
{
    public const string ConsolePort = "18080";
    public const string ConsoleUrl = $"http://127.0.0.1:{ConsolePort}";
    public const string WebPort = "18081";
    public const string ControlPlaneAddress = $"{Network}.1";

    private const string Network = "172.30.77";

    private const string Ended = "up has ended with";

    private static readonly string UpLog = $"{LocalClusterFixture.Root}/artifacts/compose-up.log";

    private readonly Dictionary<string, string> _environment = new()
    {
        ["COMPOSE_PROJECT_NAME"] = "mk-e2e",
        ["MK_PORT"] = "16443",
        ["MK_CONSOLE_PORT"] = ConsolePort,
        ["MK_WEB_PORT"] = WebPort,
        ["MK_NET"] = Network,
        ["MK_MULTI_TENANT"] = "true", // so that pods get disks of their own, which need loop devices in a container
        ["MK_DEBIAN_IMAGE"] = engine.DebianImage,
        ["MK_SDK_IMAGE"] = engine.SdkImage,
        ["KUBECONFIG"] = $"{LocalClusterFixture.Root}/.mk/admin.conf",
    };

    /// <summary>The address of a node's container, which is reachable from this machine.</summary>
    public static string NodeAddress(int n) => $"{Network}.{10 + n}";

    public async ValueTask InitializeAsync()
    {
        await ComposeAsync("down -v");
        await ShellAsync("docker rmi --no-prune mk:local");
        File.Delete(UpLog);
        await ShellAsync($"({Compose("up")}; echo \"{Ended}\" $?) >{UpLog} 2>&1 </dev/null &");
    }

    public async ValueTask DisposeAsync()
    {
        var down = await ComposeAsync("down -v");
        if (File.Exists(_environment["KUBECONFIG"])) File.Delete(_environment["KUBECONFIG"]);
        down.MustSucceed();
    }

    /// <summary>Waits until <c>up</c> prints how to use the cluster.</summary>
    /// <returns>The token in the address of the console.</returns>
    public static async Task<string> ReadyAsync()
    {
        const string Address = $"{ConsoleUrl}/#token=";
        var said = "";
        await Shell.UntilAsync("a cluster that says it is ready", async () =>
        {
            said = File.Exists(UpLog) ? await File.ReadAllTextAsync(UpLog) : "";
            Assert.DoesNotContain(Ended, said, StringComparison.Ordinal);
            return (said.Contains(Address, StringComparison.Ordinal), said[Math.Max(0, said.Length - 4000)..]);
        }, Shell.BuildTimeout);
        Assert.Contains("export KUBECONFIG=$PWD/.mk/admin.conf", said, StringComparison.Ordinal);
        return said.Split(Address)[1][..32];
    }

    public Task<ToolResult> ComposeAsync(string arguments) => ShellAsync(Compose(arguments));

    /// <summary>Like <c>docker compose exec</c>, which takes a second longer.</summary>
    public Task<ToolResult> ExecAsync(string service, string command) => ShellAsync(
        $"docker exec $(docker ps -q -f label=com.docker.compose.project=mk-e2e -f label=com.docker.compose.service={service}) {command}");

    public Task<ToolResult> KubectlAsync(string arguments) => ShellAsync("kubectl " + arguments);

    public Task<ToolResult> ShellAsync(string script, TimeSpan? timeout = null) => Shell.RunAsync(script, _environment, timeout);

    /// <summary>Waits until all processes are healthy.</summary>
    public Task HealthyAsync() => Shell.UntilAsync("every process healthy", async () =>
    {
        var status = await ExecAsync("console", "mk status");
        return (status.ExitCode == 0, status.Output + status.Error);
    });

    /// <summary>Uses <c>docker compose</c>, or <c>docker-compose</c> if only that is installed.</summary>
    private static string Compose(string arguments) =>
        $"cd {LocalClusterFixture.Root}; if docker compose version >/dev/null 2>&1; then docker compose {arguments}; else docker-compose {arguments}; fi";
}
