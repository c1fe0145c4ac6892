using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Training;

/// <summary>A scheduler extender that keeps pods with claims off hot nodes, and prefers the coolest node.</summary>
internal static class TemperatureExtender
{
    private const string Annotation = "example.com/temperature";
    private const int MaxTemperature = 80;
    private const int DefaultTemperature = 50;

    public static WebApplication Create()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddRoutingCore();
        var app = builder.Build();
        app.MapPost("/filter", Filter);
        app.MapPost("/prioritize", Prioritize);
        return app;
    }

    /// <summary>Returns the nodes that may run the pod, and a reason for each of the others.</summary>
    private static FilterResult Filter(Request request)
    {
        var hasClaims = request.Pod["spec"]!["resourceClaims"] is not null;
        var hot = request.Nodes.Items.Where(node => hasClaims && Temperature(node) > MaxTemperature).ToList();
        return new(new([.. request.Nodes.Items.Except(hot)]), hot.ToDictionary(Name, _ => "node(s) were too hot"));
    }

    /// <summary>Gives each node a score from 0 to 10.</summary>
    private static IEnumerable<HostPriority> Prioritize(Request request) =>
        request.Nodes.Items.Select(node => new HostPriority(Name(node), Math.Clamp(10 - (Temperature(node) / 10), 0, 10)));

    private static string Name(JsonNode node) => (string)node["metadata"]!["name"]!;

    private static int Temperature(JsonNode node) =>
        int.TryParse((string?)node["metadata"]!["annotations"]?[Annotation], CultureInfo.InvariantCulture, out var degrees)
            ? degrees
            : DefaultTemperature;

    private sealed record Request(JsonNode Pod, NodeList Nodes);

    private sealed record NodeList(JsonNode[] Items);

    private sealed record FilterResult(NodeList Nodes, Dictionary<string, string> FailedAndUnresolvableNodes);

    private sealed record HostPriority(string Host, int Score);
}
