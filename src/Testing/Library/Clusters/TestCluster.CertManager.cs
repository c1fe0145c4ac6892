using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing;

public sealed partial class TestCluster
{
    /// <summary>Starts the stand-in for cert-manager if the object is of one of its kinds, and the cluster does not define them.</summary>
    internal Task ProvideCertManagerAsync(JsonNode manifest, CancellationToken cancellationToken) =>
        manifest.Text("apiVersion") == "cert-manager.io/v1" && manifest.Text("kind") is "Certificate" or "Issuer" or "ClusterIssuer"
            ? Api.SendAsync(HttpMethod.Post, "/testing/cert-manager", new JsonObject(), cancellationToken)
            : Task.CompletedTask;
}
