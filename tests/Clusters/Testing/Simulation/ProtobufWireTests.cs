using System.Text;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Node.Simulator.Running;

namespace MiniKube.Testing.Tests.Simulation;

public sealed class ProtobufWireTests
{
    [Fact]
    public async Task A_client_sends_and_receives_only_protobuf_and_sees_what_it_would_see_in_json()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.ApplyAsync("apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: default}");
        await cluster.ApplyAsync(Workloads.Pod("web"));
        HashSet<string?> types = [];
        await using var json = KubeClient.FromKubeConfig(cluster.KubeconfigPath);
        await using var wire = KubeClient.FromKubeConfig(cluster.KubeconfigPath,
            new() { Intercept = c => new ProtobufWire(new Tap(c, types)) });
        var pods = wire.Resource<Pod>();

        var list = await pods.ListAsync("default", null, default);
        var written = await pods.UpdateStatusAsync(Assert.Single(list.Items) with { Status = new() { Message = "größer" } }, default);
        var stored = await json.Resource<Pod>().GetAsync("default", "web", default);
        await pods.DeleteAsync("default", "web", new DeleteOptions { Preconditions = new() { Uid = stored.Uid } }, default);
        var events = await pods.WatchAsync("default", new() { ResourceVersion = list.ResourceVersion }, default).Take(1).ToListAsync();
        var error = await Assert.ThrowsAsync<StatusException>(() => pods.GetAsync("default", "web", default));

        Assert.Equal("größer", stored.Status!.Message);
        Assert.Equal([Text(stored), Text(stored)], [Text(written), Text(events[0].Object)]);
        Assert.Equal("pods \"web\" not found", error.Message);
        Assert.Equal([ProtobufBody.MediaType], types);

        static string Text(Pod pod) => Encoding.UTF8.GetString(ApiJson.Serialize(pod));
    }

    private sealed class Tap(HttpMessageHandler connections, HashSet<string?> types) : DelegatingHandler(connections)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            foreach (var content in new[] { request.Content, response.Content }.OfType<HttpContent>())
                types.Add(content.Headers.ContentType?.MediaType);
            return response;
        }
    }
}
