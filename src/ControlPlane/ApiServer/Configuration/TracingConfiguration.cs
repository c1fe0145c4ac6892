using System.Text.Json.Serialization;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>The file of <c>--tracing-config-file</c>.</summary>
internal sealed record TracingConfiguration(string? Endpoint, int? SamplingRatePerMillion) : ConfigurationDocument
{
    private const string Group = "apiserver.config.k8s.io";

    /// <summary>Null if the path is empty.</summary>
    /// <exception cref="ConfigurationException">The file cannot be read, or has a mistake.</exception>
    public static TraceExport? Load(string path) => path.Length == 0 ? null
        : ConfigurationFile.Load("tracing-config-file", path, TracingJson.Default.TracingConfiguration, file => file.ToExport());

    private TraceExport ToExport()
    {
        Expect("TracingConfiguration", $"{Group}/v1", $"{Group}/v1beta1", $"{Group}/v1alpha1");
        try
        {
            return TraceExport.Of(Endpoint, SamplingRatePerMillion);
        }
        catch (FormatException e)
        {
            throw new ConfigurationException(e.Message);
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(TracingConfiguration))]
internal sealed partial class TracingJson : JsonSerializerContext;
