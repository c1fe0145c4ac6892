using System.Globalization;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>
/// The cluster in containers is built and started with one command, runs the example, is broken and repaired through its console, and
/// tolerates killed containers and crashed processes.
/// </summary>
[Collection(WithDocker.Name)]
public sealed class ComposeTests(ComposeFixture compose) : IClassFixture<ComposeFixture>
{
    [Fact]
    public async Task Example_is_deployed_reached_and_survives_killed_containers()
    {
        var token = await ComposeFixture.ReadyAsync();
        var size = (await compose.ShellAsync("docker image inspect -f '{{.Size}}' mk:local")).MustSucceed();
        var nodes = (await compose.KubectlAsync("get nodes --no-headers")).MustSucceed();
        Assert.Equal(3, nodes.Output.Split('\n').Count(l => l.Contains(" Ready ", StringComparison.Ordinal)));
        (await compose.KubectlAsync($"apply -f {LocalClusterFixture.Root}/deploy/examples/web.yaml")).MustSucceed();
        (await compose.KubectlAsync("rollout status deployment/web --timeout=300s")).MustSucceed();
        await ExpectPodDiskAsync();
        (await compose.ShellAsync(NodeFolderCheck.Script)).MustSucceed();
        await AnswersAsync();
        (await compose.ShellAsync($"curl -s -m 60 http://127.0.0.1:{ComposeFixture.WebPort}/")).MustSay("Hello");
        await LoadedImageRunsAndResolvesNamesAsync();
        (await compose.ExecAsync("console", "mk trace deployment/web --all"))
            .MustSay(": commit").MustSay(": sandbox").MustSay(": kernel rules");

        await NodesAreKeptOutAsync();
        await ConsoleOpensAsync(token);
        await ConsoleBreaksAndRepairsAsync(token);

        // A process that crashes is restarted, but not a container that the user killed.
        (await compose.ComposeAsync("kill store-1 apiserver-1")).MustSucceed();
        (await compose.ExecAsync("scheduler-1", "sh -c 'kill -9 $(pidof mk-scheduler)'")).MustSucceed();
        await RollOutAsync("after-kills");
        await AnswersAsync();
        (await compose.ExecAsync("console", "mk status")).MustSay("docker compose start store-1");

        (await compose.ComposeAsync("start store-1 apiserver-1")).MustSucceed();
        await compose.HealthyAsync();
        (await compose.KubectlAsync("get deployment web")).MustSucceed();
        Assert.InRange(long.Parse(size.Output, CultureInfo.InvariantCulture), 1, 278_000_000);
    }

    /// <summary>Only Docker's name server knows the name of a container, so it stands for all names outside the cluster.</summary>
    private async Task LoadedImageRunsAndResolvesNamesAsync()
    {
        const string image = "mk-e2e-own:1";
        (await compose.ExecAsync("node-1",
            "ctr -a /var/lib/mk/nodes/node-1/containerd.sock -n k8s.io images export - docker.io/library/mk-web:1 | docker load"))
            .MustSucceed();
        (await compose.ShellAsync($"docker tag mk-web:1 {image} && {LocalClusterFixture.Paths.Binary("mk")} image load --compose {image}"))
            .MustSucceed().MustSay($"{image} loaded into node-1, node-2, node-3");
        (await compose.ShellAsync($"docker rmi mk-web:1 {image}")).MustSucceed();
        (await compose.KubectlAsync($"run own --image={image} --image-pull-policy=Never")).MustSucceed();
        (await compose.KubectlAsync("wait --for=condition=Ready pod/own --timeout=300s")).MustSucceed();
        await Shell.UntilAsync("the name of a container resolved in a pod", async () =>
        {
            var answer = await compose.KubectlAsync("exec own -- nslookup -type=a node-2.");
            return (answer.Output.Contains(ComposeFixture.NodeAddress(2), StringComparison.Ordinal), answer.Output + answer.Error);
        });
        (await compose.KubectlAsync("delete pod own --now")).MustSucceed();
    }

    private async Task NodesAreKeptOutAsync()
    {
        var keys = (await compose.ExecAsync("node-1", "find /var/lib/mk -maxdepth 3 -name '*.key' -o -name admin.conf")).MustSucceed();
        Assert.Equal("/var/lib/mk/pki/kubelet-node-1.key", keys.Output.Trim());
        var connection = await compose.ExecAsync("node-1",
            $"bash -c ': </dev/tcp/{ComposeFixture.ControlPlaneAddress}/{ComposeFixture.ConsolePort}'");
        Assert.Contains("Connection refused", connection.Error, StringComparison.Ordinal);
    }

    private async Task ConsoleOpensAsync(string token)
    {
        await Shell.UntilAsync("the doctor found no harm", async () =>
        {
            var doctor = await compose.ExecAsync("console", "mk doctor");
            return (doctor.ExitCode == 0, doctor.Output + doctor.Error);
        });
        await using var console = await ConsolePage.OpenAsync($"{ComposeFixture.ConsoleUrl}/#token={token}");
        await console.Page.Locator("[data-state=ok] .headline").WaitForAsync();
        await console.Page.GetByText("kubelet").First.WaitForAsync();
        await console.TakePicturesAsync("console-compose");
        Assert.Empty(console.Errors);
    }

    /// <summary>Sends what the page sends. <see cref="ConsoleTests"/> has the page itself.</summary>
    private async Task ConsoleBreaksAndRepairsAsync(string token)
    {
        Task<ToolResult> RequestAsync(string path, string rest = "") =>
            compose.ShellAsync($"curl -sN -m 300 '{ComposeFixture.ConsoleUrl}{path}token={token}' {rest}");
        async Task PressAsync(string verb, string name) =>
            (await RequestAsync("/run?", $$"""-d '{"verb": "{{verb}}", "names": ["{{name}}"]}'""")).MustSay("\"exitCode\":0");

        (await compose.ShellAsync($"curl -s -m 60 {ComposeFixture.ConsoleUrl}/updates")).MustSay("The token is not valid");
        (await RequestAsync("/updates?", "| grep -m1 '\"verbs\"'"))
            .MustSay("\"shell\":\"docker compose exec console \"").MustSay("\"from\":\"kubelet-node-1\",\"to\":\"haproxy\"");
        (await RequestAsync("/log?name=kubelet-node-2&after=-1&")).MustSay("mk-kubelet");
        foreach (var verb in new[] { "fill-disk", "slow-disk", "cut", "kill" }) await PressAsync(verb, "store-3");
        (await compose.ExecAsync("store-3", "sh -c 'pidof mk-store || df /var/lib/mk/store-3'")).MustSay("100%");
        foreach (var verb in new[] { "heal", "start" }) await PressAsync(verb, "store-3");
    }

    private static string Curl(int node) => $"curl -s -m 5 http://{ComposeFixture.NodeAddress(node)}:30080/";

    /// <summary>Uses the NodePort of every node, which tests the proxies and the pod network between the nodes.</summary>
    private async Task AnswersAsync()
    {
        foreach (var node in new[] { 1, 2, 3 })
        {
            await Shell.UntilAsync($"the Service at node {node}", async () =>
            {
                var answer = await compose.ShellAsync(Curl(node));
                return (answer.Output.Contains("Hello", StringComparison.Ordinal), answer.Output + answer.Error);
            });
        }
    }

    private async Task RollOutAsync(string name)
    {
        await Shell.UntilAsync($"{name} created", async () =>
        {
            var created = await compose.KubectlAsync($"create deployment {name} --image=mk-web:1 --replicas=2");
            return (created.ExitCode == 0 || created.Error.Contains("already exists", StringComparison.Ordinal), created.Error);
        });
        (await compose.KubectlAsync($"rollout status deployment/{name} --timeout=300s")).MustSucceed();
        (await compose.KubectlAsync("get pods")).MustSucceed().MustSay(name);
    }

    /// <summary>The image has the programs for loop devices, and a node can create their device files.</summary>
    private async Task ExpectPodDiskAsync()
    {
        const string limit = """{"spec":{"containers":[{"name":"disk","resources":{"limits":{"ephemeral-storage":"10Mi"}}}]}}""";
        (await compose.KubectlAsync($"run disk --image busybox:1.35 --override-type strategic --overrides '{limit}' -- sleep 1000"))
            .MustSucceed();
        (await compose.KubectlAsync("wait --for=condition=Ready pod/disk --timeout=300s")).MustSucceed();
        (await compose.KubectlAsync("exec disk -- busybox df /etc/hosts")).MustSucceed().MustSay("/dev/loop");
        (await compose.KubectlAsync("delete pod disk --now")).MustSucceed();
    }
}
