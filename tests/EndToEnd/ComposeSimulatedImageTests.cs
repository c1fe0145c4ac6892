using System.Net;
using System.Text;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Configurations;
using DotNet.Testcontainers.Containers;
using DotNet.Testcontainers.Images;
using k8s;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The image of the simulated cluster, used as docs/test/ci.md shows it. It needs no compose cluster, but the name of the class
/// puts it into the group that has a Docker engine.</summary>
[Collection(WithDocker.Name)]
public sealed class ComposeSimulatedImageTests(DockerEngine engine) : IAsyncLifetime
{
    private const string Image = "minikube-mk-simulated:e2e";
    private const string Loopback = "127.0.0.1";
    private const int ApiPort = 6443;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-simulated-image-").FullName;

    private string Kubeconfig => $"{_folder}/kubeconfig";

    public async ValueTask InitializeAsync()
    {
        (await Shell.RunAsync($"cd {LocalClusterFixture.Root}; docker build -f deploy/images/Dockerfile --target simulated -t {Image} "
            + $"--build-arg DEBIAN={engine.DebianImage} --build-arg SDK={engine.SdkImage} .", timeout: Shell.BuildTimeout)).MustSucceed();
        // Testcontainers does not negotiate the version, and its default is too new for the engine of Debian 12.
        Environment.SetEnvironmentVariable("DOCKER_API_VERSION", await DockerAsync("version -f '{{.Server.APIVersion}}'"));
        // The reaper's image would be pulled from a registry.
        TestcontainersSettings.ResourceReaperEnabled = false;
        // If the tests run in a container themselves, the default is the address of Docker's bridge.
        TestcontainersSettings.DockerHostOverride = Loopback;
    }

    public async ValueTask DisposeAsync()
    {
        Environment.SetEnvironmentVariable("DOCKER_API_VERSION", null);
        await Shell.RunAsync($"docker rmi --no-prune {Image}");
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task Testcontainers_starts_the_image_without_privileges_and_a_Deployment_becomes_available()
    {
        await using var container = Unprivileged().WithCommand("--nodes", "2").Build();
        await StartAsync(container);
        Assert.Equal("65532:65532", await DockerAsync($"inspect -f '{{{{.Config.User}}}}' {Image}"));
        Assert.Matches(@"(?s)Uid:\s+12345\s.*CapBnd:\s+0+\n", await DockerAsync($"exec {container.Id} cat /proc/1/status"));

        (await KubectlAsync("create deployment web --image=nginx --replicas=3")).MustSucceed();
        (await KubectlAsync("wait --for=condition=Available --timeout=5m deployment/web")).MustSucceed();
        await AssertClientsConnectAsync(container);
        await Shell.UntilAsync("a healthy container", async () =>
        {
            var health = await DockerAsync($"inspect -f '{{{{json .State.Health}}}}' {container.Id}");
            return (health.Contains("\"Status\":\"healthy\"", StringComparison.Ordinal), health);
        });

        // A container that ignored SIGTERM would be killed, and have the exit code 137.
        await DockerAsync($"stop -t 120 {container.Id}");
        Assert.Equal("0", await DockerAsync($"inspect -f '{{{{.State.ExitCode}}}}' {container.Id}"));
        await AssertRestartKeepsDataAsync(container.Id);

        (await Shell.RunAsync($"docker run --rm --network none {Image} --stores 3")).MustFail().MustSay("--stores does not apply");
    }

    private static ContainerBuilder Unprivileged() => new ContainerBuilder(Image)
        .WithImagePullPolicy(PullPolicy.Never)
        .WithPortBinding(ApiPort, assignRandomHostPort: true)
        .WithWaitStrategy(Wait.ForUnixContainer().UntilMessageIsLogged("The simulated cluster is ready"))
        .WithCreateParameterModifier(parameters =>
        {
            var host = parameters.HostConfig!;
            parameters.User = "12345:54321";
            host.CapDrop = ["ALL"];
            host.SecurityOpt = ["no-new-privileges"];
            host.ReadonlyRootfs = true;
            foreach (var binding in host.PortBindings!.Values.SelectMany(bindings => bindings)) binding.HostIP = Loopback;
        });

    private static async Task<string> DockerAsync(string arguments) =>
        (await Shell.RunAsync($"docker {arguments}")).MustSucceed().Output.Trim();

    private static Task AssertRestartKeepsDataAsync(string id) => Shell.UntilAsync("the Deployment after a restart", async () =>
    {
        var found = await Shell.RunAsync($"docker start {id} && docker exec {id} mk get deployment web");
        return (found.ExitCode == 0, found.Error);
    });

    private async Task StartAsync(IContainer container)
    {
        using var limit = new CancellationTokenSource(Shell.Timeout);
        await container.StartAsync(limit.Token);
        var text = Encoding.UTF8.GetString(await container.ReadFileAsync("/var/lib/mk/kubeconfig", limit.Token));
        var address = $"{container.Hostname}:{container.GetMappedPublicPort(ApiPort)}";
        await File.WriteAllTextAsync(Kubeconfig, text.Replace("127.0.0.1:6443", address, StringComparison.Ordinal), limit.Token);
    }

    private async Task AssertClientsConnectAsync(IContainer container)
    {
        await using var file = File.OpenRead(Kubeconfig);
        var settings = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(file);
        using var client = new Kubernetes(settings);
        Assert.Equal(2, (await client.CoreV1.ListNodeAsync()).Items.Count);

        // Like the name of a remote Docker host, the container's address is not in the certificate.
        (await Shell.RunAsync($"sed 's|server: .*|server: https://{container.IpAddress}:{ApiPort}|' {Kubeconfig} >{_folder}/remote; "
            + $"kubectl --kubeconfig {_folder}/remote --cache-dir {_folder}/cache get nodes")).MustSay("node-2");

        using var stranger = new Kubernetes(new KubernetesClientConfiguration { Host = settings.Host, SslCaCerts = settings.SslCaCerts });
        var refusal = await Assert.ThrowsAsync<k8s.Autorest.HttpOperationException>(() => stranger.CoreV1.ListNodeAsync());
        Assert.Equal(HttpStatusCode.Unauthorized, refusal.Response.StatusCode);
    }

    private Task<ToolResult> KubectlAsync(string arguments) =>
        Shell.RunAsync($"kubectl --kubeconfig {Kubeconfig} --cache-dir {_folder}/cache {arguments}");
}
