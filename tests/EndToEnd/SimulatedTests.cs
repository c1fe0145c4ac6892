using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary><c>mk up --simulated</c> as the user nobody, with the real kubectl, and without any flag that names the cluster.</summary>
public sealed class SimulatedTests : IAsyncLifetime
{
    private OrdinaryUser _user = null!;

    public async ValueTask InitializeAsync() => _user = await OrdinaryUser.CreateAsync();

    public async ValueTask DisposeAsync() => await _user.DisposeAsync();

    [Fact]
    public async Task An_ordinary_user_has_a_cluster_from_up_to_wipe()
    {
        (await RunAsync("mk up --simulated --nodes 3")).MustSucceed().MustSay("~/.kube/config is mk-simulated");
        await MustAsync("kubectl create deployment web --image=nginx --replicas=3; kubectl rollout status deployment/web");
        (await RunAsync("mk status")).MustSucceed().MustSay("2 of 2 processes").MustSay("3 of 3 simulated nodes");
        var revision = await MustAsync("kubectl create configmap note --from-literal=a=first -o jsonpath={.metadata.resourceVersion}");
        await MustAsync("""kubectl patch configmap note -p '{"data":{"a":"second"}}'""");
        Assert.Equal("first", await MustAsync($"mk get configmap note --at {revision} -o jsonpath={{.data.a}}"));
        await MustAsync("mk get namespace default --at 0s");
        (await RunAsync("mk ssh node-1")).MustFail().MustSay("does not work on the simulated cluster");
        (await RunAsync("mk exec deployment/web -- true")).MustFail().MustSay("is a simulated node");
        await KillNodeInConsoleAsync();
        (await RunAsync("mk status")).MustFail().MustSay("dead; start it with `mk start node-2`");
        await InjectFaultAsync();
        await RunLocalProgramAsync();
        await UseServiceAccountAsync();
        await ExpectCertManagerAsync();

        await MustAsync("mk down");
        await StartOnAnotherPortAsync();
        Assert.Equal("second", await MustAsync("kubectl get configmap note -o jsonpath={.data.a}"));
        (await RunAsync("mk status")).MustSucceed().MustSay("2 of 2 simulated nodes");

        await MustAsync("mk down --wipe");
        Assert.Equal("", await MustAsync("find . -type f -not -path './.kube/cache/*' -not -path './.dotnet/*'"));
        await Shell.UntilAsync("no process is left", async () =>
            await Shell.RunAsync($"pgrep -a -u 65534 -f {_user.Folder}/") is var found ? (found.ExitCode == 1, found.Output) : default);
    }

    private async Task KillNodeInConsoleAsync()
    {
        var url = new Uri((await MustAsync("mk console")).Trim());
        var token = url.Fragment.TrimStart('#');
        using var limit = new CancellationTokenSource(Shell.Timeout);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = url, Timeout = Shell.Timeout };
        Assert.Contains("main.js", await http.GetStringAsync("/", limit.Token), StringComparison.Ordinal);
        using var updates = new StreamReader(await http.GetStreamAsync($"/updates?{token}", limit.Token));
        var data = "";
        async Task UntilAsync(params string[] texts)
        {
            while (!texts.All(text => data.Contains(text, StringComparison.Ordinal)))
                data += (await updates.ReadLineAsync(limit.Token) ?? throw new EndOfStreamException(data)) + "\n";
        }

        await UntilAsync("\"kind\":\"host\"", "\"name\":\"node-2\",\"kind\":\"simulatedNode\"", "\"name\":\"web-");
        var view = JsonNode.Parse(data.Split('\n').First(line => line.Contains("\"verbs\"", StringComparison.Ordinal))["data:".Length..])!;
        Assert.Equal(["kill", "pause", "resume", "stop", "start"], view["verbs"]!.AsArray().Select(verb => (string?)verb));
        using var command = new StringContent("""{"verb":"kill","names":["node-2"]}""", null, "application/json");
        using var response = await http.PostAsync($"/run?{token}", command, limit.Token);
        Assert.Contains("node-2 is dead", await response.Content.ReadAsStringAsync(limit.Token), StringComparison.Ordinal);
        await UntilAsync("node-2 was killed");
    }

    private async Task ExpectCertManagerAsync() => (await RunAsync("""
        kubectl create --validate=false -f - <<END
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: hook, annotations: {cert-manager.io/inject-ca-from: default/hook}}
        END
        """)).MustSucceed().MustSay("mk up --simulated --cert-manager");

    private async Task UseServiceAccountAsync() =>
        (await RunAsync("trap 'rm sa' EXIT; mk kubeconfig --service-account default/default >sa; kubectl --kubeconfig sa get pods"))
            .MustFail().MustSay("system:serviceaccount:default:default");

    /// <summary>Where user namespaces are denied, as on Ubuntu, a program does not see the pod's paths, and mk says so.</summary>
    private async Task RunLocalProgramAsync()
    {
        var hasNamespaces = (await RunAsync("unshare --map-current-user --keep-caps --mount true")).ExitCode == 0;
        var run = (await StopTwoLocalProgramsAsync()).MustSucceed();
        Assert.Equal(hasNamespaces ? "65534 default\n5\n" : "65534\n5\n", run.Output);
        Assert.Equal(!hasNamespaces, run.Error.Contains("no paths and ports of its own", StringComparison.Ordinal));
    }

    /// <summary>The first program stops gracefully. The second holds a lock, which shows that it ends when mk is killed.</summary>
    private Task<ToolResult> StopTwoLocalProgramsAsync() => RunAsync("""
        mkfifo started
        mk local deployment/web -- sh -c 'trap "exit 5" TERM
          echo $(id -u) $(cat /var/run/secrets/kubernetes.io/serviceaccount/namespace) >started; while :; do sleep 0.1; done' &
        cat started; kill $!; wait $! || echo $?
        mk local -- flock lock sh -c ': >started; sleep 600' &
        cat started; kill -9 $!; flock lock rm lock started
        """);

    private async Task InjectFaultAsync()
    {
        await MustAsync("mk fault add unavailable --user=kubernetes-admin --resource=configmaps");
        (await RunAsync("kubectl label configmap note a=b")).MustFail().MustSay("ServiceUnavailable");
        await MustAsync("mk fault clear; kubectl label configmap note a=b");
    }

    /// <summary>Two commands at once shrink the cluster, whose port has been taken. They also start the dead node.</summary>
    private async Task StartOnAnotherPortAsync()
    {
        using var other = new TcpListener(IPAddress.Loopback, ClusterSpec.Load(_user.Paths)!.Simulation!.ApiPort);
        other.Start();
        (await RunAsync("mk up --nodes 2 --console-port 0 --cert-manager & mk up --nodes 2 --console-port 0 --cert-manager; wait $!"))
            .MustSucceed().MustSay("so the API moves to").MustSay("already running");
        await MustAsync("kubectl get certificates.cert-manager.io");
    }

    private async Task<string> MustAsync(string script) => (await RunAsync(script)).MustSucceed().Output;

    private Task<ToolResult> RunAsync(string script) => _user.RunAsync(script);
}
