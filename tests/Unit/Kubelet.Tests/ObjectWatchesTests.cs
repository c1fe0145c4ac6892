using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Kubelet.Tests;

public sealed class ObjectWatchesTests
{
    [Fact]
    public async Task A_large_object_waits_until_its_namespace_has_room()
    {
        var list = $$"""
            { "metadata": { "resourceVersion": "1" },
              "items": [{ "metadata": { "name": "m" }, "data": { "k": "{{new string('x', 60_000)}}" } }] }
            """;
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.Run(http => http.Response.WriteAsync(http.Request.Query.ContainsKey("watch") ? "" : list));
        await app.StartAsync();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(app.Urls.First()) });
        await using var watches = new ObjectWatches<ConfigMap>(client, "map", () => true, new TestTime(), NullLogger.Instance, _ => { })
        {
            MaxNamespaceBytes = 100_000,
        };
        Task<ConfigMap?> GetAsync(string ns, string name) =>
            watches.GetAsync(new Pod { Metadata = new() { Namespace = ns, Uid = name } }, name, default).WaitAsync(TimeSpan.FromMinutes(1));

        Assert.NotNull(await GetAsync("shop", "a"));
        await Assert.ThrowsAsync<ObjectUnavailableException>(() => GetAsync("shop", "b"));
        Assert.NotNull(await GetAsync("other", "c"));
        watches.ForgetPod("a");
        Assert.NotNull(await GetAsync("shop", "b"));
    }
}
