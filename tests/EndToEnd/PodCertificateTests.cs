using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The test plays the signer.</summary>
[Collection(ClusterCollection.Name)]
public sealed class PodCertificateTests(LocalClusterFixture cluster)
{
    private const string Manifests = """
        apiVersion: v1
        kind: Namespace
        metadata: {name: identity}
        ---
        apiVersion: v1
        kind: ServiceAccount
        metadata: {name: web, namespace: identity}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: identity}
        spec:
          serviceAccountName: web
          terminationGracePeriodSeconds: 0
          volumes:
          - name: identity
            projected:
              sources:
              - podCertificate: {signerName: example.com/pods, keyType: ECDSAP256, credentialBundlePath: bundle.pem}
              - clusterTrustBundle: {signerName: kubernetes.io/kube-apiserver-serving, labelSelector: {}, path: cluster.pem}
              - clusterTrustBundle: {name: later, optional: true, path: later.pem}
          containers:
          - name: main
            image: busybox:1.35
            command: [sleep, "1000"]
            volumeMounts: [{name: identity, mountPath: /identity}]
        """;

    [Fact]
    public async Task A_pod_starts_with_its_certificate_and_follows_trust_bundles()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.KubectlAsync("apply -f -", Manifests)).MustSucceed();
        using var key = ECDsa.Create();
        using var authority = NewAuthority(key);

        await IssueAsync(authority);

        await KubectlAsync("wait --for=condition=Ready pod/web --timeout=300s");
        var bundle = await KubectlAsync("exec web -- cat /identity/bundle.pem");
        using var pair = X509Certificate2.CreateFromPem(bundle, bundle);
        Assert.Equal((authority.Subject, true), (pair.Issuer, pair.HasPrivateKey));
        await KubectlAsync("exec web -- cmp /identity/cluster.pem /var/run/secrets/kubernetes.io/serviceaccount/ca.crt");

        (await cluster.KubectlAsync("apply -f -", $$"""
            apiVersion: certificates.k8s.io/v1
            kind: ClusterTrustBundle
            metadata: {name: later}
            spec: {trustBundle: "{{OnOneLine(authority)}}"}
            """)).MustSucceed();

        var later = await KubectlAsync("exec web -- sh -c 'until [ -s /identity/later.pem ]; do sleep 1; done; cat /identity/later.pem'");
        Assert.Equal(authority.ExportCertificatePem(), later.Trim());
        await KubectlAsync("delete namespace/identity clustertrustbundle/later --wait=false");
    }

    private async Task IssueAsync(X509Certificate2 authority)
    {
        const string Read = "get podcertificaterequests -o jsonpath='{.items[*].metadata.name} {.items[*].spec.stubPKCS10Request}'";
        string[] words = [];
        for (var attempt = 0; attempt < 600 && words.Length < 2; attempt++)
        {
            await Task.Delay(500);
            words = (await KubectlAsync(Read)).Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }

        Assert.Equal(2, words.Length);
        var podKey = CertificateRequest.LoadSigningRequest(Convert.FromBase64String(words[1]), HashAlgorithmName.SHA256).PublicKey;
        var now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());
        using var issued = new CertificateRequest(new X500DistinguishedName("CN=web"), podKey, HashAlgorithmName.SHA256)
            .Create(authority, now, now.AddHours(2), [1]);
        var status = $$"""
            {"status": {
              "conditions": [{"type": "Issued", "status": "True", "reason": "Signed", "lastTransitionTime": "{{now:s}}Z"}],
              "certificateChain": "{{OnOneLine(issued)}}",
              "notBefore": "{{now:s}}Z", "beginRefreshAt": "{{now.AddHours(1):s}}Z", "notAfter": "{{now.AddHours(2):s}}Z"} }
            """;
        await KubectlAsync($"patch podcertificaterequest {words[0]} --subresource=status --type=merge -p '{status}'");
    }

    private async Task<string> KubectlAsync(string arguments) =>
        (await cluster.KubectlAsync($"-n identity {arguments}")).MustSucceed().Output;

    private static string OnOneLine(X509Certificate2 certificate) => certificate.ExportCertificatePem().ReplaceLineEndings("\\n");

    private static X509Certificate2 NewAuthority(ECDsa key)
    {
        var request = new CertificateRequest("CN=pods", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
