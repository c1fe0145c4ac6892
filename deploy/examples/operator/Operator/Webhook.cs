using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Databases;

/// <summary>An admission webhook that gives a Database the default version if it names none. Its port and the folder of its certificate
/// are fixed, and are those of kubebuilder.</summary>
public static class Webhook
{
    private const int Port = 9443;
    private static readonly string Folder = Path.Combine(Path.GetTempPath(), "k8s-webhook-server", "serving-certs");

    /// <summary>Runs until the process is told to end.</summary>
    public static async Task RunAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        // The files are read for each connection, because cert-manager renews them.
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
            kestrel.ListenAnyIP(Port, listener => listener.UseHttps(tls =>
                tls.ServerCertificateSelector = (_, _) => X509Certificate2.CreateFromPemFile($"{Folder}/tls.crt", $"{Folder}/tls.key"))));
        await using var server = builder.Build();
        server.Run(ReviewAsync);
        await server.RunAsync();
    }

    private static async Task ReviewAsync(HttpContext http)
    {
        var request = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!["request"]!;
        var response = new JsonObject { ["uid"] = (string?)request["uid"], ["allowed"] = true };
        if (request["object"]?["spec"]?["version"] is null)
        {
            Trace.WriteLine($"webhook: {request["name"]} gets the default version");
            response["patchType"] = "JSONPatch";
            response["patch"] = Convert.ToBase64String("""[{"op": "add", "path": "/spec", "value": {"version": "16"}}]"""u8);
        }

        var review = new JsonObject { ["apiVersion"] = "admission.k8s.io/v1", ["kind"] = "AdmissionReview", ["response"] = response };
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(review.ToJsonString(), http.RequestAborted);
    }
}
