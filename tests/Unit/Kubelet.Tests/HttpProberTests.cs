using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Node.Kubelet.Probes;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>A container answers its probe by sending the kubelet elsewhere.</summary>
public sealed class HttpProberTests
{
    [Theory]
    [InlineData("/well", ProbeVerdict.Success, "/ /well")]
    [InlineData("http://localhost:PORT/secret", ProbeVerdict.Success, "/")]
    [InlineData("/ill", ProbeVerdict.Failure, "/ /ill")]
    public async Task Redirects_lead_to_no_other_host(string location, ProbeVerdict verdict, string asked)
    {
        var paths = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        await using var app = builder.Build();
        app.Run(http =>
        {
            paths.Enqueue(http.Request.Path);
            if (http.Request.Path == "/")
                http.Response.Redirect(location.Replace("PORT", $"{http.Connection.LocalPort}", StringComparison.Ordinal));
            else if (http.Request.Path == "/ill") http.Response.StatusCode = 500;
            return Task.CompletedTask;
        });
        await app.StartAsync();
        var action = new HTTPGetAction { Port = new IntOrString(new Uri(app.Urls.First()).Port) };
        using var prober = new HttpProber();
        var container = Container("main");

        var outcome = await prober.SendAsync(new ProbeTarget(Pod(container), container, "id", "127.0.0.1"), action,
            TimeSpan.FromSeconds(30), default);

        Assert.Equal((verdict, asked), (outcome.Verdict, string.Join(' ', paths)));
        Assert.Equal(asked == "/" ? "Probe terminated redirects, Response body: " : null, outcome.Warning);
    }
}
