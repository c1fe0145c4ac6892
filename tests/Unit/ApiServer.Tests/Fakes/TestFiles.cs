using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.ApiServer.Configuration;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>Configuration files in a temporary folder, and the clock that decides when they are read again.</summary>
internal sealed class TestFiles : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-test-");

    public TestFiles() => Instruments = new Instruments(Time, new MetricRegistry(), NullLogger.Instance);

    public FakeTimeProvider Time { get; } = new(DateTimeOffset.UtcNow);

    public Instruments Instruments { get; }

    public string this[string name] => Path.Combine(_folder.FullName, name);

    /// <summary>Writes the file and lets enough time pass for the change to be noticed.</summary>
    /// <returns>Its path.</returns>
    public string Write(string name, string text)
    {
        File.WriteAllText(this[name], text);
        Time.Advance(TimeSpan.FromSeconds(1));
        File.SetLastWriteTimeUtc(this[name], Time.GetUtcNow().UtcDateTime);
        return this[name];
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
