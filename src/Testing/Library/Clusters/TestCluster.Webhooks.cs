using System.Collections.Concurrent;
using System.Text;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    private readonly ConcurrentStack<WebhookRedirect> _redirects = new();

    /// <summary>Points admission and conversion webhooks at a server of the test. This changes the webhooks that refer to a Service: those
    /// that the cluster has now, and those that <see cref="ApplyAsync"/> applies later. Their paths are kept.</summary>
    /// <param name="port">The port of the server on 127.0.0.1. By default, a free one is chosen.</param>
    /// <param name="service">Redirects only the webhooks of the Service with this name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The port and the certificate with which the test starts its server.</returns>
    public async Task<WebhookEndpoint> RedirectWebhooksAsync(int port = 0, string? service = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, ushort.MaxValue);
        var issued = await Api.SendAsync(HttpMethod.Post, "/testing/server-certificates", null, cancellationToken).ConfigureAwait(false);
        var (certificate, key) = issued.As<ServerCertificate>();
        var endpoint = new WebhookEndpoint(port == 0 ? WebhookRedirect.FreePort() : port,
            Directory.CreateDirectory(NewPath("webhook")).FullName, Own(Certificates.WithKey(certificate, key)));
        WritePrivate(endpoint.CertificatePath, certificate);
        WritePrivate(endpoint.KeyPath, key);

        var authority = Convert.ToBase64String(Encoding.UTF8.GetBytes(_access.CertificateAuthority));
        var redirect = new WebhookRedirect(service, endpoint.Url, authority);
        _redirects.Push(redirect);
        foreach (var type in WebhookRedirect.Types)
        {
            foreach (var item in await ListAsync(type, cancellationToken: cancellationToken).ConfigureAwait(false))
            {
                if (redirect.ApplyTo(item) is not { Count: > 0 } patch) continue;
                await PatchAsync($"{type}/{item.Text("metadata", "name")}", Json.Write(patch), cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
            }
        }

        return endpoint;
    }
}
