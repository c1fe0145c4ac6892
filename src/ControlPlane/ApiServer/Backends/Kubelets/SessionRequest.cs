using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>Upgrades a connection to a kubelet: to a WebSocket, or to the SPDY/3.1 of kubectl before 1.31.</summary>
internal sealed class SessionRequest(string node, string url) : KubeletRequest(node, url, HttpStatusCode.SwitchingProtocols)
{
    private const string Spdy = "SPDY/3.1";

    private static readonly string[] Negotiated = ["Sec-WebSocket-Protocol", "Sec-WebSocket-Extensions", "X-Stream-Protocol-Version"];
    private static readonly string[] RequestHeaders = [.. Negotiated, "Sec-WebSocket-Key", "Sec-WebSocket-Version", "Origin"];
    private static readonly string[] ResponseHeaders = [.. Negotiated, "Sec-WebSocket-Accept"];

    /// <summary>Runs until one side closes its connection.</summary>
    /// <exception cref="StatusException">400: the request is not an upgrade; or see <see cref="PodTarget.ForwardAsync"/>.</exception>
    public static Task RunAsync(SubresourceRequest request, PodTarget target, string url, CancellationToken cancellationToken)
    {
        IHeaderDictionary headers = request.Http.Request.Headers;
        bool isUpgrade = (UpgradesTo(headers, Spdy) || UpgradesTo(headers, "websocket"))
            && request.Http.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true };

        // A stand-in checks this last: clients that cannot read a refused handshake ask again without an upgrade to get the reason.
        if (!isUpgrade && request.Http.Features.Get<KubeletStandIn>() is null)
            throw ApiErrors.BadRequest("Upgrade request required");
        return target.ForwardAsync(request, new SessionRequest(target.Node, url), cancellationToken);
    }

    protected override void Prepare(IHeaderDictionary headers, HttpRequestMessage request)
    {
        if (UpgradesTo(headers, Spdy))
            request.Method = HttpMethod.Post;
        foreach (string name in RequestHeaders)
            if (headers.TryGetValue(name, out var values))
                request.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
    }

    protected override ValueTask<bool> AcceptAsync(HttpContext http, HttpResponseMessage answer, CancellationToken cancellationToken)
    {
        foreach (string name in ResponseHeaders)
            if (answer.Headers.TryGetValues(name, out var values) && values.All(v => !v.AsSpan().ContainsAnyExceptInRange(' ', '~')))
                http.Response.Headers[name] = values.ToArray();
        return ValueTask.FromResult(true);
    }

    private static bool UpgradesTo(IHeaderDictionary headers, string protocol) =>
        protocol.Equals(headers.Upgrade, StringComparison.OrdinalIgnoreCase);
}
