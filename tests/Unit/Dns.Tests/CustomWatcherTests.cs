using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Custom;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Dns.Tests;

public sealed class CustomWatcherTests : IEventRecorder
{
    private readonly List<string> _reasons = [];

    [Fact]
    public async Task The_last_valid_settings_outlast_an_error_and_a_restart_but_not_the_ConfigMap()
    {
        await using var api = await ServeCopyAsync();
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri(api.Urls.Single()) }, new KubeClientOptions());
        var running = Start();

        Assert.Equal("b", await RewrittenAsync(running, "rewrite name a b"));
        Assert.Equal("b", await RewrittenAsync(running, "rewrite name a c\nautopath"));
        Assert.Equal("b", await RewrittenAsync(Start(), "autopath"));
        await running.ApplyAsync(null, default);
        Assert.Equal("a", await RewrittenAsync(Start(), "autopath"));
        Assert.Equal("a", await RewrittenAsync(running, "rewrite name a b", "Corefile"));
        Assert.Equal(["InvalidConfiguration", "InvalidConfiguration", "InvalidConfiguration", "UnusedKey"], _reasons);

        CustomWatcher Start() => new(client, "cluster.local", this, TimeProvider.System, NullLogger.Instance);
    }

    [Fact]
    public async Task The_server_is_not_ready_until_its_settings_have_been_read()
    {
        using var api = new InMemoryApi { Unlistable = "configmaps" };
        await using var client = api.Client("mk-dns");
        using var stop = new CancellationTokenSource();
        var time = new FakeTimeProvider();
        var watcher = new CustomWatcher(client, "cluster.local", this, time, NullLogger.Instance);
        var running = watcher.RunAsync(new InformerFactory(client, NullLoggerFactory.Instance, TimeProvider.System), stop.Token);

        for (var i = 0; i < 20; i++)
        {
            time.Advance(TimeSpan.FromMinutes(1));
            await Task.Delay(10, stop.Token);
            Assert.False(watcher.IsReady);
        }

        api.Unlistable = null;
        await api.UntilAsync(() => watcher.IsReady, "the settings");
        await stop.CancelAsync();
        await Task.WhenAny(running);
    }

    void IEventRecorder.Event(IKubeObject about, string type, string reason, string message) => _reasons.Add(reason);

    /// <summary>An API that stores one ConfigMap.</summary>
    private static async Task<WebApplication> ServeCopyAsync()
    {
        var copy = """{"metadata": {"name": "mk-dns-accepted", "namespace": "kube-system"}}""";
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var api = builder.Build();
        api.Run(async http =>
        {
            using var body = new StreamReader(http.Request.Body);
            if (http.Request.Method == "PUT") copy = await body.ReadToEndAsync(http.RequestAborted);
            http.Response.ContentType = "application/json";
            await http.Response.WriteAsync(copy, http.RequestAborted);
        });
        await api.StartAsync();
        return api;
    }

    private static async Task<string?> RewrittenAsync(CustomWatcher watcher, string text, string key = "a.override")
    {
        var map = new ConfigMap { Metadata = new() { Name = "coredns-custom" }, Data = new Dictionary<string, string> { [key] = text } };
        await watcher.ApplyAsync(map, default);
        return watcher.Settings.Main.Rewrite("a", RecordType.A).Name;
    }
}
