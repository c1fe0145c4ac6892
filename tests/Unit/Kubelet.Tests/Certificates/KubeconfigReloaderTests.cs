using Microsoft.Extensions.Logging;
using MiniKube.Node.Kubelet.Certificates;

namespace MiniKube.Kubelet.Tests.Certificates;

public sealed class KubeconfigReloaderTests : IDisposable, ILogger
{
    private const string Valid = """
        clusters: [{name: c, cluster: {server: "https://127.0.0.1:9"}}]
        users: [{name: u, user: {token: t}}]
        contexts: [{name: c, context: {cluster: c, user: u}}]
        current-context: c
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("kubeconfig-").FullName;
    private int _logged;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void An_error_is_logged_once_until_it_changes_or_returns()
    {
        var path = Path.Combine(_folder, "kubeconfig");
        var reloader = new KubeconfigReloader(path, new CertificateFile(Path.Combine(_folder, "client.pem")), new TestTime(), this);

        Assert.Equal((1, 1, 0, 1), (Logged(null), Logged("current-context: c"), Logged(Valid), Logged("current-context: c")));

        int Logged(string? content)
        {
            if (content is not null) File.WriteAllText(path, content);
            _logged = 0;
            reloader.Reload();
            reloader.Reload();
            return _logged;
        }
    }

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter) => _logged++;
}
