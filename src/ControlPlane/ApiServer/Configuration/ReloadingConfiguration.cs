using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Configuration;

/// <summary>What is needed to report on configuration files and on the servers that they name.</summary>
public sealed record Instruments(TimeProvider Time, MetricRegistry Metrics, ILogger Log);

/// <summary>What a configuration file describes, created again when the file changes. A mistake in the first version is thrown. A later one
/// is logged and counted, and the last good version stays in use.</summary>
/// <param name="subject">For the names of metrics: <c>encryption</c>, <c>authentication</c> or <c>authorization</c>.</param>
public sealed class ReloadingConfiguration<T>(string subject, string path, Func<T> load, Instruments instruments)
    : ReloadingFile<T>([path], instruments.Time, null)
    where T : class
{
    private bool _isLoaded;
    private string? _mistake;

    protected override T Read(string[] paths)
    {
        try
        {
            T value = load();
            if (_isLoaded)
            {
                ConfigurationLog.Reloaded(instruments.Log, path);
                Count("success");
            }
            (_isLoaded, _mistake) = (true, null);
            return value;
        }
        catch (ConfigurationException e) when (_isLoaded && e.Message != _mistake)
        {
            _mistake = e.Message;
            ConfigurationLog.NotReloaded(instruments.Log, e.Message);
            Count("failure");
            throw;
        }
    }

    private void Count(string status)
    {
        string name = $"apiserver_{subject}_config_controller_automatic_reload";
        instruments.Metrics.Counter($"{name}s_total", $"Total number of automatic reloads of the {subject} configuration.", "status")
            .With(status).Increment();
        instruments.Metrics.Gauge($"{name}_last_timestamp_seconds", $"Timestamp of the last reload of the {subject} configuration.",
            "status")
            .With(status).Set(instruments.Time.GetUtcNow().ToUnixTimeSeconds());
    }
}

internal static partial class ConfigurationLog
{
    [LoggerMessage(301, LogLevel.Information, "reloaded {Path}")]
    public static partial void Reloaded(ILogger log, string path);

    [LoggerMessage(302, LogLevel.Error, "keeping the previous configuration: {Reason}")]
    public static partial void NotReloaded(ILogger log, string reason);
}
