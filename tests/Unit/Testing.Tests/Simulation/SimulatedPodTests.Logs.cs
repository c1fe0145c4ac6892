using System.Net.WebSockets;
using k8s;

namespace MiniKube.Testing.Tests.Simulation;

public sealed partial class SimulatedPodTests
{
    [Fact]
    public async Task A_log_has_the_options_of_a_real_one()
    {
        await _cluster.SimulatePodsAsync(PodBehavior.Log("one\ntwo\nthree", previous: "panic"), "talker");
        await _cluster.SimulatePodsAsync(PodBehavior.Log("migrated\n").In("setup"), "talker");
        await RunPodAsync("talker", "initContainers: [{name: setup, image: setup}]");
        using var client = _cluster.Client();

        Assert.Equal("one\ntwo\nthree\n", await LogAsync(""));
        Assert.Equal("migrated\n", await LogAsync("container=setup&follow=true"));
        Assert.Equal("two\nt", await LogAsync("tailLines=2&limitBytes=5&follow=true"));
        Assert.Empty(await LogAsync("sinceTime=2200-01-01T00:00:00Z"));
        Assert.Matches(@"^[-\d]+T[:\d]+\.\d{9}Z three\n$", await LogAsync("tailLines=1&timestamps=true"));
        Assert.StartsWith("previous terminated container", await RefusalAsync($"{Pods}/talker/log?previous=true"), Exactly);

        using var socket = await ConnectAsync(client, "talker/log?tailLines=1", "binary.k8s.io");
        using var messages = new StreamReader(WebSocketStream.Create(socket, WebSocketMessageType.Binary));
        Assert.Equal("three\n", await messages.ReadToEndAsync());

        await _cluster.PatchAsync("pod/talker", """{"metadata": {"annotations": {"simulator.mk.dev/crash": "true"}}}""");
        await _cluster.WaitForAsync("pod/talker", pod => (int)pod.App()!["restartCount"]! > 0);
        Assert.Equal("panic\n", await LogAsync("previous=true"));
        await _cluster.DeleteAsync("pod/talker");

        Task<string> LogAsync(string query) => client.HttpClient.GetStringAsync(new Uri(client.BaseUri, $"{Pods}/talker/log?{query}"));
    }

    [Fact]
    public async Task A_followed_log_gets_new_lines_and_ends_with_its_container()
    {
        await _cluster.SimulatePodsAsync(PodBehavior.Log("starting"), "diary");
        await RunPodAsync("diary");
        using var client = _cluster.Client();
        using var log = new StreamReader(await client.CoreV1.ReadNamespacedPodLogAsync("diary", "default", follow: true));
        Assert.Equal("starting", await log.ReadLineAsync());

        await _cluster.SimulatePodsAsync(PodBehavior.Log("starting\nready"), "diary");
        Assert.Equal("ready", await log.ReadLineAsync());
        await _cluster.DeleteAsync("pod/diary");
        Assert.Null(await log.ReadLineAsync());
    }

    private static async Task<ClientWebSocket> ConnectAsync(Kubernetes client, string target, string protocol)
    {
        var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol(protocol);
        await socket.ConnectAsync(new Uri($"wss://{client.BaseUri.Authority}{Pods}/{target}"), client.HttpClient, default);
        return socket;
    }
}
