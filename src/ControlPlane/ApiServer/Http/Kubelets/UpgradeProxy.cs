using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Http.Kubelets;

/// <summary>Connects a client's upgraded connection to one with a kubelet and copies bytes in both directions, whatever the protocol:
/// WebSocket, or the SPDY/3.1 of kubectl before 1.31.</summary>
/// <remarks>YARP is not used here or for logs, because the client's request is not forwarded. The server makes its own request, with its
/// own credentials, method and URL, passes on only the listed headers, and converts errors into a Status.</remarks>
public static class UpgradeProxy
{
    private static readonly string[] Asked =
        ["Sec-WebSocket-Key", "Sec-WebSocket-Version", "Sec-WebSocket-Protocol", "Sec-WebSocket-Extensions", "Origin",
            "X-Stream-Protocol-Version"];

    private static readonly string[] Answered = ["Sec-WebSocket-Accept", "Sec-WebSocket-Protocol", "Sec-WebSocket-Extensions",
        "X-Stream-Protocol-Version", "Upgrade"];

    /// <exception cref="StatusException">400: the request is not an upgrade; 500: the kubelet cannot be reached; or the error of the
    /// kubelet.</exception>
    public static async Task RunAsync(RequestContext context, HttpContext http, PodTarget target, string url,
        CancellationToken cancellationToken)
    {
        (IHttpUpgradeFeature upgrade, bool spdy) = Upgradable(http);
        using var call = new HttpRequestMessage(spdy ? HttpMethod.Post : HttpMethod.Get, url)
        {
            Version = HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        call.Headers.Connection.Add("Upgrade");
        call.Headers.TryAddWithoutValidation("Upgrade", spdy ? "SPDY/3.1" : "websocket");
        foreach (string name in Asked)
            if (http.Request.Headers.TryGetValue(name, out var values))
                call.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
        ServerLifetime lifetime = context.Services.GetRequiredService<ServerLifetime>();
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lifetime.Draining);
        using HttpResponseMessage answer = await target.SendAsync(context, call, stop.Token);
        if (answer.StatusCode != HttpStatusCode.SwitchingProtocols)
            throw await KubeletAnswers.ErrorAsync(answer, cancellationToken);
        foreach (string name in Answered)
            if (answer.Headers.TryGetValues(name, out var values) && values.All(v => !v.AsSpan().ContainsAnyExceptInRange(' ', '~')))
                http.Response.Headers[name] = values.ToArray();
        await using Stream kubelet = await answer.Content.ReadAsStreamAsync(stop.Token);
        await using Stream client = await upgrade.UpgradeAsync();
        await StreamRelay.JoinAsync(client, kubelet, stop.Token);
    }

    private static (IHttpUpgradeFeature Feature, bool Spdy) Upgradable(HttpContext http)
    {
        string wanted = http.Request.Headers.Upgrade.ToString();
        bool spdy = wanted.Equals("SPDY/3.1", StringComparison.OrdinalIgnoreCase);
        if ((!spdy && !wanted.Equals("websocket", StringComparison.OrdinalIgnoreCase))
            || http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade)
            throw ApiErrors.BadRequest("Upgrade request required");
        return (upgrade, spdy);
    }
}
