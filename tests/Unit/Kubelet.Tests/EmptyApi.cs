using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Kubelet.Tests;

/// <summary>An API server without any objects: it answers 404, after the codes that a test wants first.</summary>
internal sealed class EmptyApi : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly TaskCompletionSource _firstRequest = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _asked;

    private EmptyApi(WebApplication app) => _app = app;

    /// <summary>The number of requests so far.</summary>
    public int Asked => Volatile.Read(ref _asked);

    public Task FirstRequest => _firstRequest.Task;

    public static async Task<EmptyApi> StartAsync(params int[] firstCodes)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        var api = new EmptyApi(app);
        app.Run(http =>
        {
            var number = Interlocked.Increment(ref api._asked);
            api._firstRequest.TrySetResult();
            http.Response.StatusCode = number <= firstCodes.Length ? firstCodes[number - 1] : 404;
            return Task.CompletedTask;
        });
        await app.StartAsync();
        return api;
    }

    public KubeClient Client() => KubeClient.FromConfig(new ClientConfig { Server = new Uri(_app.Urls.First()) });

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
