using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Streams;

namespace MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

/// <summary>pods/log: the log stream of the kubelet, forwarded as it arrives.</summary>
public sealed class PodLogHandler : ISubresourceHandler
{
    private static readonly string[] Options = ["follow", "previous", "sinceSeconds", "sinceTime", "timestamps", "tailLines", "limitBytes",
        "stream"];

    public async ValueTask<SubresourceResult> HandleAsync(SubresourceRequest request, CancellationToken cancellationToken)
    {
        HttpContext http = request.Http;
        Pod pod = await PodTarget.PodAsync(request.Context, cancellationToken);
        string container = PodTarget.Container(pod, ListQuery.Text(http.Request.Query, "container"));
        Check(http.Request.Query);
        bool upgrade = WebSocketUpgrade.IsWanted(http);
        if (!upgrade)
            http.Response.ContentType = "text/plain";
        if (string.IsNullOrEmpty(pod.Spec?.NodeName) && !upgrade)
            return SubresourceResult.Responded; // nothing runs yet: an empty log
        PodTarget target = await PodTarget.FindAsync(request.Context, pod, cancellationToken);
        string url = target.Url("containerLogs", container, Query(http.Request.Query));
        string? protocol = upgrade ? LogSocket.ChooseProtocol(http) : null;
        await target.ForwardAsync(request, new LogRequest(target.Node, url, protocol), cancellationToken);
        return SubresourceResult.Responded;
    }

    private static void Check(IQueryCollection query)
    {
        foreach (string name in (ReadOnlySpan<string>)["tailLines", "sinceSeconds", "limitBytes"])
        {
            long? value = ListQuery.Number(query, name);
            long least = name == "tailLines" ? 0 : 1;
            if (value < least)
                throw ApiErrors.Invalid(new("", "PodLogOptions"), "",
                    [FieldError.Invalid(FieldPath.Of(name), value, $"must be greater than {(least == 0 ? "or equal to " : "")}0")]);
        }
        if (query.ContainsKey("sinceSeconds") && query.ContainsKey("sinceTime"))
            throw ApiErrors.Invalid(new("", "PodLogOptions"), "",
                [FieldError.Forbidden(FieldPath.Root, "at most one of `sinceTime` or `sinceSeconds` may be specified")]);
    }

    private static string Query(IQueryCollection query)
    {
        var text = new StringBuilder();
        foreach (string name in Options)
            if (ListQuery.Text(query, name) is { Length: > 0 } value)
                text.Append(text.Length > 0 ? "&" : "").Append(name).Append('=').Append(Uri.EscapeDataString(value));
        return text.ToString();
    }

    /// <param name="protocol">The WebSocket subprotocol; null for a plain response.</param>
    private sealed class LogRequest(string node, string url, string? protocol) : KubeletRequest(node, url, HttpStatusCode.OK)
    {
        protected override async ValueTask<bool> AcceptAsync(HttpContext http, HttpResponseMessage answer,
            CancellationToken cancellationToken)
        {
            if (protocol is not null)
            {
                await LogSocket.StreamAsync(answer, http, protocol, cancellationToken);
                return false;
            }
            // The first line may be hours away. Once the headers are sent, the forwarder cannot handle an exception from here.
            await http.Response.Body.FlushAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return true;
        }
    }
}
