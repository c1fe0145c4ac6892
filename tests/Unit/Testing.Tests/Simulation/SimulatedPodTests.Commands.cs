using System.Net;
using System.Text;
using k8s;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;

namespace MiniKube.Testing.Tests.Simulation;

public sealed partial class SimulatedPodTests
{
    [Theory]
    [InlineData("v4")]
    [InlineData("v5")]
    public async Task A_command_is_answered_over_a_WebSocket_and_its_input_is_drained(string version)
    {
        await _cluster.SimulatePodsAsync(PodBehavior.Exec("psql *", "1 row \U0001F418", "slow", exitCode: 3), version);
        await _cluster.SimulatePodsAsync(PodBehavior.Exec("true"), version);
        await RunPodAsync(version);
        using var client = _cluster.Client();
        var protocol = ChannelProtocol.Choose([$"{version}.channel.k8s.io"]);
        using var socket =
            await ConnectAsync(client, $"{version}/exec?command=psql&command=x&stdin=True&stdout=1&stderr=1", protocol.Name);
        using var channels = new ChannelSocket(socket, protocol);

        await channels.SendAsync(ChannelSocket.Stdin, new byte[4 << 20], default);
        if (version == "v5") await channels.SendAsync(ChannelSocket.Close, new[] { ChannelSocket.Stdin }, default);
        var received = new string[4];
        while (await channels.ReceiveAsync(default) is var (channel, data)) received[channel] += Encoding.UTF8.GetString(data.Span);

        Assert.Equal(("1 row \U0001F418", "slow"), (received[ChannelSocket.Stdout], received[ChannelSocket.Stderr]));
        Assert.Equal(3, ExitCodeOf(received[ChannelSocket.Error]));
    }

    [Fact]
    public async Task A_command_is_answered_over_SPDY_and_an_unknown_one_is_refused()
    {
        await _cluster.AddPodRulesAsync("name: shell\nannotations:\n  simulator.mk.dev/exec:\n  - {command: ls, stdout: data}", default);
        await RunPodAsync("shell");
        using var client = _cluster.Client();

        using var refused = await UpgradeAsync(client, "shell/exec?command=rm&stdout=true");
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Contains("the annotation simulator.mk.dev/exec=", await refused.Content.ReadAsStringAsync(), Exactly);
        Assert.Contains("has no answer", await RefusalAsync($"{Pods}/shell/exec?command=rm&stdout=true"), Exactly);
        Assert.Equal("Upgrade request required", await RefusalAsync($"{Pods}/shell/exec?command=ls&stdout=true"));

        using var accepted = await UpgradeAsync(client, "shell/exec?command=ls&stdout=true");
        await using var stream = await accepted.Content.ReadAsStreamAsync();
        var (headers, frames, received) = (new SpdyHeaderWriter(), new SpdyFrameReader(stream), new string[4]);
        foreach (var (id, type) in new[] { (1u, "error"), (3u, "stdout") })
            await stream.WriteAsync(SpdyFrame.SynStream(id, headers.Write(new Dictionary<string, string> { ["streamtype"] = type })));
        while (await frames.ReadAsync(default) is { Fin: false } frame)
        {
            if (frame.Type == SpdyFrameType.Data) received[frame.StreamId] += Encoding.UTF8.GetString(frame.Payload.Span);
        }

        Assert.Equal(("data", 0), (received[3], ExitCodeOf(received[1])));
    }

    [Fact]
    public async Task A_command_is_authorized_and_admitted()
    {
        await _cluster.SimulatePodsAsync(PodBehavior.Exec("*"), "vault");
        await _cluster.ApplyAsync("""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicy
            metadata: {name: vault}
            spec:
              matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CONNECT], resources: [pods/exec]}]}
              validations: [{expression: "request.name != 'vault'", message: the vault is closed}]
            ---
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingAdmissionPolicyBinding
            metadata: {name: vault}
            spec: {policyName: vault, validationActions: [Deny]}
            """);
        await RunPodAsync("vault");
        using var client = _cluster.Client();

        using var denied = await UpgradeAsync(client, "vault/exec?command=ls&stdout=true");
        Assert.Contains("the vault is closed", await denied.Content.ReadAsStringAsync(), Exactly);
        client.HttpClient.DefaultRequestHeaders.Add("Impersonate-User", "stranger");
        using var forbidden = await UpgradeAsync(client, "vault/exec?command=ls&stdout=true");
        Assert.Contains("cannot create resource", await forbidden.Content.ReadAsStringAsync(), Exactly);
    }

    private static int ExitCodeOf(string status) => Kubernetes.GetExitCodeOrThrow(KubernetesJson.Deserialize<k8s.Models.V1Status>(status));

    private static async Task<HttpResponseMessage> UpgradeAsync(Kubernetes client, string target)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(client.BaseUri, $"{Pods}/{target}"))
        {
            Headers = { { "Connection", "Upgrade" }, { "Upgrade", "SPDY/3.1" }, { "X-Stream-Protocol-Version", "v4.channel.k8s.io" } },
        };
        return await client.HttpClient.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
