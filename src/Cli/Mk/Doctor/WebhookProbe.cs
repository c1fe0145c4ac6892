using System.Net.Sockets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>A webhook without which requests fail.</summary>
/// <param name="Owner">The object that configures it, as <c>TYPE/NAME</c>.</param>
public sealed record RequiredWebhook(string Title, string Owner, IWebhookClientConfig? Config);

public sealed record UnreachableWebhook(RequiredWebhook Webhook, string Reason);

/// <summary>Finds the webhooks that the API servers cannot connect to now. It sends them no requests.</summary>
internal static class WebhookProbe
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    public static IEnumerable<RequiredWebhook> Required(IEnumerable<MutatingWebhookConfiguration> mutating,
        IEnumerable<ValidatingWebhookConfiguration> validating, IEnumerable<CustomResourceDefinition> definitions) =>
    [
        .. mutating.SelectMany(c => FailingClosed($"mutatingwebhookconfiguration/{c.Name}", c.Webhooks ?? [])),
        .. validating.SelectMany(c => FailingClosed($"validatingwebhookconfiguration/{c.Name}", c.Webhooks ?? [])),
        .. definitions.Where(d => d.Spec is { Conversion.Strategy: "Webhook", Versions.Count: > 1 }).Select(d =>
            new RequiredWebhook($"the conversion webhook of {d.Name}", $"crd/{d.Name}", d.Spec!.Conversion!.Webhook?.ClientConfig)),
    ];

    public static async Task<IReadOnlyList<UnreachableWebhook>> FindUnreachableAsync(IEnumerable<RequiredWebhook> webhooks,
        IReadOnlyList<Service> services, IReadOnlyList<EndpointSlice> slices, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(webhooks.Select(async webhook => (Webhook: webhook, Reason: webhook.Config switch
        {
            { Service: { } service } => FailureOf(service, services, slices),
            { Url: var text } when Uri.TryCreate(text, UriKind.Absolute, out var url) => await ConnectAsync(url, cancellationToken),
            _ => null,
        })));
        return [.. results.Where(r => r.Reason is not null).Select(r => new UnreachableWebhook(r.Webhook, r.Reason!))];
    }

    private static IEnumerable<RequiredWebhook> FailingClosed(string owner, IEnumerable<IAdmissionWebhook> webhooks) => webhooks
        .Where(w => w.FailurePolicy != "Ignore" && w.Rules is { Count: > 0 })
        .Select(w => new RequiredWebhook($"the admission webhook {w.Name}", owner, w.ClientConfig));

    /// <summary>Null if the Service has a ready endpoint, or needs none.</summary>
    private static string? FailureOf(IWebhookService reference, IReadOnlyList<Service> services, IReadOnlyList<EndpointSlice> slices)
    {
        var key = $"{reference.Namespace}/{reference.Name}";
        if (services.FirstOrDefault(s => s.Key == key) is not { } service) return $"service {key} not found";
        if (service.Spec?.Type == "ExternalName") return null;
        var port = reference.Port ?? 443;
        if (service.Spec?.Ports?.Any(p => p.Port == port) != true) return $"service {key} has no port {port}";
        return slices.HaveReadyEndpoint(service) ? null : $"no endpoints available for service {key}";
    }

    /// <summary>Null if the port is open, or if there is no time left. This process is in the same network as the API servers.</summary>
    private static async Task<string?> ConnectAsync(Uri url, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(ConnectTimeout);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(url.IdnHost, url.Port, deadline.Token);
            return null;
        }
        catch (Exception e) when (e is SocketException or ArgumentException or OperationCanceledException)
        {
            if (cancellationToken.IsCancellationRequested) return null; // the other facts are still useful
            return $"cannot connect to {url.Authority}: {(e is OperationCanceledException ? "timed out" : e.Message)}";
        }
    }
}
