using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Objects;

/// <summary>Replaces the references to a Service in the configurations of webhooks with a URL.</summary>
/// <param name="Service">The name of the Service, or null for all.</param>
/// <param name="CaBundle">In Base64.</param>
internal sealed record WebhookRedirect(string? Service, string Url, string CaBundle)
{
    /// <summary>Systems take ephemeral ports from a higher range, so no other socket gets one of these by chance.</summary>
    private const int FirstPort = 20_000, Ports = 10_000;

    private static int _lastPort = Random.Shared.Next(Ports);

    /// <summary>The resources whose objects name webhooks.</summary>
    public static IReadOnlyList<string> Types { get; } =
    [
        "customresourcedefinitions.apiextensions.k8s.io", "mutatingwebhookconfigurations.admissionregistration.k8s.io",
        "validatingwebhookconfigurations.admissionregistration.k8s.io",
    ];

    /// <summary>A port on loopback that is free, and that this process has not returned recently.</summary>
    public static int FreePort()
    {
        for (var attempt = 0; attempt < Ports; attempt++)
        {
            var port = FirstPort + (Interlocked.Increment(ref _lastPort) % Ports);
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
                return port;
            }
            catch (SocketException)
            {
                // It is in use, or reserved by the system.
            }
        }

        throw new TestClusterException($"No port between {FirstPort} and {FirstPort + Ports} is free on 127.0.0.1.");
    }

    /// <summary>Changes an object of any kind, and returns the same change as a JSON patch, which may be empty.</summary>
    public JsonArray ApplyTo(JsonNode item)
    {
        var patch = new JsonArray();
        foreach (var (pointer, webhook) in Webhooks(item))
        {
            if (webhook.At("clientConfig", "service") is not { } service) continue;
            if (Service is not null && service.Text("name") != Service) continue;
            var config = new JsonObject { ["url"] = $"{Url}/{service.Text("path").TrimStart('/')}", ["caBundle"] = CaBundle };
            webhook!["clientConfig"] = config.DeepClone();
            patch.Add((JsonNode)new JsonObject { ["op"] = "replace", ["path"] = $"{pointer}/clientConfig", ["value"] = config });
        }

        return patch;
    }

    private static IEnumerable<(string Pointer, JsonNode? Webhook)> Webhooks(JsonNode item) => item.Text("apiVersion").Split('/')[0] switch
    {
        "apiextensions.k8s.io" => [("/spec/conversion/webhook", item.At("spec", "conversion", "webhook"))],
        "admissionregistration.k8s.io" => item.Elements("webhooks").Select((webhook, index) => ($"/webhooks/{index}", (JsonNode?)webhook)),
        _ => [],
    };
}
