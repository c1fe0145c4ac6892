using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>exec and port-forward with both transports of kubectl: WebSocket, and SPDY/3.1, which kubectl used before 1.31.</summary>
[Collection(ClusterCollection.Name)]
public sealed class StreamTests(LocalClusterFixture cluster)
{
    private const string Spdy = "KUBECTL_REMOTE_COMMAND_WEBSOCKETS=false KUBECTL_PORT_FORWARD_WEBSOCKETS=false ";

    [Theory]
    [InlineData("")]
    [InlineData(Spdy)]
    public async Task Command_is_run_in_a_container(string transport)
    {
        await cluster.ExampleAsync();
        (await cluster.ShellAsync($"{transport}kubectl exec deployment/web -- hostname")).MustSucceed().MustSay("web-");
        (await cluster.ShellAsync($"seq 1 2000 | {transport}kubectl exec -i deployment/web -- wc -l")).MustSucceed().MustSay("2000");
        (await cluster.ShellAsync($"{transport}kubectl exec deployment/web -- echo {new string('a', 20_000)} | wc -c")).MustSay("20001");
        Assert.Equal(3, (await cluster.ShellAsync($"{transport}kubectl exec deployment/web -- sh -c 'exit 3'")).ExitCode);
        (await cluster.ShellAsync($"{transport}kubectl exec deployment/web -c nothing -- hostname")).MustFail().MustSay(
            "container nothing is not valid for pod");
    }

    [Theory]
    [InlineData("", 18081)]
    [InlineData(Spdy, 18082)]
    public async Task Port_of_a_pod_is_reached_through_kubectl(string transport, int port)
    {
        await cluster.ExampleAsync();
        var script = $"{transport}timeout 300 kubectl port-forward deployment/web {port}:8080 >/dev/null & forward=$!; "
            + $"while kill -0 $forward && ! curl -s -m 5 http://127.0.0.1:{port}/; do sleep 0.2; done; kill $forward; wait $forward";
        (await cluster.ShellAsync(script)).MustSay("version 1");
    }

    [Fact]
    public async Task A_port_that_a_pod_opens_only_on_localhost_is_forwarded()
    {
        await cluster.EnsureHealthyAsync();
        const string Server = "echo private >/index.html; exec busybox httpd -f -h / -p 127.0.0.1:80";
        (await cluster.KubectlAsync($"run private --image busybox:1.35 -- sh -c '{Server}'")).MustSucceed();
        (await cluster.KubectlAsync("wait --for=condition=Ready pod/private --timeout=300s")).MustSucceed();

        // kubectl exits if the server is not listening yet.
        await Shell.UntilAsync("the page", async () =>
        {
            var result = await cluster.ShellAsync("timeout 60 kubectl port-forward private 18083:80 >/dev/null & "
                + "curl -s -m 5 --retry 20 --retry-delay 1 --retry-connrefused http://127.0.0.1:18083/; kill $!; wait");
            return (result.Output.Contains("private", StringComparison.Ordinal), result.Error);
        });
        (await cluster.KubectlAsync("delete pod private --now")).MustSucceed();
    }
}
