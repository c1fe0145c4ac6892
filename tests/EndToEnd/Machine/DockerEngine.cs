namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>A Docker engine with the base images of the Dockerfile. If no engine responds, one is started with a data folder of its own,
/// and named in this process's <c>DOCKER_HOST</c>. The folder is kept, so that the base images are created only once.</summary>
public sealed class DockerEngine : IAsyncLifetime
{
    private const string Folder = "/var/lib/mk-compose-docker";
    private const string Socket = $"unix://{Folder}/docker.sock";
    private const string HostVariable = "DOCKER_HOST";

    private readonly string? _givenHost = Environment.GetEnvironmentVariable(HostVariable);
    private bool _isOwn;

    public string DebianImage { get; private set; } = "";

    public string SdkImage { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        if ((await Shell.RunAsync("docker version")).ExitCode != 0) await StartAsync();
        var images = (await Shell.RunAsync($"{LocalClusterFixture.Root}/deploy/images/base", timeout: Shell.BuildTimeout)).MustSucceed()
            .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(line => line.Split('=')[0], line => line.Split('=')[1], StringComparer.Ordinal);
        (DebianImage, SdkImage) = (images["MK_DEBIAN_IMAGE"], images["MK_SDK_IMAGE"]);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isOwn) return;
        await Shell.RunAsync(
            $"kill $(cat {Folder}/pid); for i in $(seq 100); do [ -e {Folder}/pid ] || break; sleep 0.1; done; ip link del docker0");
        await SetShareOfContainersAsync("1024"); // the kernel's default
        Environment.SetEnvironmentVariable(HostVariable, _givenHost);
    }

    private async Task StartAsync()
    {
        Environment.SetEnvironmentVariable(HostVariable, Socket);
        _isOwn = true;
        Directory.CreateDirectory(Folder);
        await SetShareOfContainersAsync("4096");
        (await Shell.RunAsync($"setsid dockerd --data-root {Folder}/data --exec-root {Folder}/exec --pidfile {Folder}/pid --host {Socket} "
            + $">{Folder}/log 2>&1 </dev/null &")).MustSucceed();
        await Shell.UntilAsync("a Docker engine that answers", async () =>
        {
            var version = await Shell.RunAsync("docker version");
            return (version.ExitCode == 0, version.Error + (await Shell.RunAsync($"tail -5 {Folder}/log")).Output);
        });
    }

    /// <summary>With cgroup v1, all containers together would get as much CPU time as a single process of <c>mk up</c>. Beside other
    /// tests, that is too little for the controller manager to keep its Lease.</summary>
    private static async Task SetShareOfContainersAsync(string shares)
    {
        const string Controller = "/sys/fs/cgroup/cpu";
        if (!Directory.Exists(Controller)) return;
        await File.WriteAllTextAsync($"{Directory.CreateDirectory($"{Controller}/docker").FullName}/cpu.shares", shares);
    }
}

[CollectionDefinition(Name)]
public sealed class WithDocker : ICollectionFixture<DockerEngine>
{
    public const string Name = "docker";
}
