using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>One pass over all objects of a view. What depends on its writes, such as the next link of a chain, is left to the next.
/// </summary>
internal sealed class Reconciliation(ClusterView view, KubeClient admin, DateTimeOffset now, CancellationToken cancellationToken)
{
    public DateTimeOffset NextRenewal { get; private set; } = DateTimeOffset.MaxValue;

    /// <summary>The last write that the server has refused. The other objects are handled nevertheless.</summary>
    public StatusException? Refusal { get; private set; }

    public async Task IssueAsync()
    {
        foreach (var issuer in view.Issuers.Where(issuer => !issuer.IsTaken))
            await SetStatusAsync(issuer, () => Task.FromResult(StatusOfIssuer(issuer)));
        foreach (var certificate in view.Certificates.Where(certificate => !certificate.IsTaken))
            await SetStatusAsync(certificate, () => EnsureSecretAsync(certificate));
    }

    public async Task InjectAsync()
    {
        foreach (var target in Injection.In(view))
        {
            if (target.Authority(view) is not { Length: > 0 } authority) continue;
            var bundle = Convert.ToBase64String(Encoding.UTF8.GetBytes(authority));
            JsonNode[] changes = [.. target.Fields.Where(f => f.Lacks(authority)).Select(f => Set($"{f.Parent}/caBundle", bundle))];
            if (changes.Length > 0)
                await PatchAsync(view.PathOf(target.Kind, "", target.Metadata.Name!), target.Metadata.ResourceVersion!, changes);
        }
    }

    private static JsonObject Set(string path, JsonNode value) => new() { ["op"] = "add", ["path"] = path, ["value"] = value };

    private JsonObject StatusOfIssuer(ManagedObject issuer)
    {
        using var authority = Issuers.AuthorityOf(issuer, view);
        return authority is null
            ? issuer.StatusWith(true, "IsReady", "Certificates are self-signed", now)
            : issuer.StatusWith(true, "KeyPairVerified", "Signing CA verified", now);
    }

    /// <returns>The status of the Certificate.</returns>
    private async Task<JsonObject> EnsureSecretAsync(ManagedObject certificate)
    {
        var spec = certificate.ReadSpec(SpecJson.Default.CertificateSpec);
        spec.SecretTemplate?.RequireSupported("spec.secretTemplate");
        if (certificate.SecretName.Length == 0) throw NotReadyException.Invalid("spec.secretName is required");
        if (view.CertificateOf(certificate.Namespace, spec.SecretName)!.Metadata.Name is var owner && owner != certificate.Metadata.Name)
            throw new NotReadyException("IncorrectCertificate", $"Secret \"{spec.SecretName}\" belongs to Certificate \"{owner}\"");

        var (order, existing) = (new CertificateOrder(spec), view.Secret(certificate.Namespace, spec.SecretName));
        var wanted = CertificateSecret.For(certificate, spec, existing);
        using var current = KeyPair.Read(existing);
        if (current is not null && order.IsMetBy(current.Certificate, now))
        {
            var isObserved = certificate.IsReady() && certificate.Ready?.ObservedGeneration == certificate.Metadata.Generation;
            if (!isObserved || !CertificateSecret.HasMetadata(existing!, wanted)) await ApplyAsync(wanted);
            return ReadyStatus(certificate, order, current);
        }

        using var authority = Issuers.AuthorityOf(spec.IssuerRef, certificate.Namespace, view);
        wanted = wanted with { Data = order.Issue(authority, current, now) };
        await ApplyAsync(wanted);
        using var issued = KeyPair.Read(wanted)!;
        return ReadyStatus(certificate, order, issued);
    }

    /// <summary>It has no <c>revision</c>, which would differ between the runs of a search.</summary>
    private JsonObject ReadyStatus(ManagedObject certificate, CertificateOrder order, KeyPair pair)
    {
        var renewal = order.RenewalTime(pair.Certificate);
        if (renewal < NextRenewal) NextRenewal = renewal;
        var status = certificate.StatusWith(true, "Ready", "Certificate is up to date and has not expired", now);
        status["notBefore"] = ObjectMetadata.Timestamp(pair.Certificate.NotBefore.ToUniversalTime());
        status["notAfter"] = ObjectMetadata.Timestamp(pair.Certificate.NotAfter.ToUniversalTime());
        status["renewalTime"] = ObjectMetadata.Timestamp(renewal);
        return status;
    }

    private async Task SetStatusAsync(ManagedObject target, Func<Task<JsonObject>> reconcile)
    {
        JsonObject status;
        try
        {
            status = await reconcile();
        }
        catch (Exception e) when (e is NotReadyException or StatusException or CryptographicException or ArgumentException)
        {
            Refusal = e as StatusException ?? Refusal;
            status = target.StatusWith(false, (e as NotReadyException)?.Reason ?? "Failed", e.Message, now);
        }

        if (JsonNode.DeepEquals(status, target.Status)) return;
        var path = view.PathOf(target.Kind, target.Namespace, target.Metadata.Name);
        await PatchAsync($"{path}/status", target.Metadata.ResourceVersion, [Set("/status", status)]);
    }

    private Task ApplyAsync(Secret secret) => SendAsync(view.PathOf("Secret", secret.Metadata!.Namespace!, secret.Metadata.Name!),
        "&force=true", ApiJson.Serialize(secret), "application/apply-patch+yaml");

    private async Task PatchAsync(string path, string version, JsonNode[] changes)
    {
        try
        {
            var patch = new JsonArray([Set("/metadata/resourceVersion", version), .. changes]);
            await SendAsync(path, "", Encoding.UTF8.GetBytes(patch.ToJsonString()), "application/json-patch+json");
        }
        catch (StatusException e)
        {
            // An object that has changed or is gone causes another pass anyway.
            if (!e.IsConflict && !e.IsNotFound) Refusal = e;
        }
    }

    private async Task SendAsync(string path, string options, byte[] body, string mediaType) => (await admin.Raw.SendAsync(
        HttpMethod.Patch, $"{path}?fieldManager={Definitions.Manager}{options}", body, mediaType, null, cancellationToken)).EnsureSuccess();
}
