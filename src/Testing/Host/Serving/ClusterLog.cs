using System.Globalization;
using Microsoft.Extensions.Logging;

namespace MiniKube.Testing.Host.Serving;

/// <summary>The last lines that the components of one cluster have logged.</summary>
internal sealed class ClusterLog : ILoggerFactory
{
    private const int MaxLines = 2000;

    private readonly Queue<string> _lines = new();

    public IReadOnlyList<string> Lines()
    {
        lock (_lines) return [.. _lines];
    }

    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }

    private void Add(string line)
    {
        lock (_lines)
        {
            if (_lines.Count == MaxLines) _lines.Dequeue();
            _lines.Enqueue(line);
        }
    }

    private sealed class Logger(ClusterLog log, string category) : ILogger
    {
        /// <summary>ASP.NET makes an activity and a scope for every request while the first of these could write.</summary>
        private readonly LogLevel _least = category == "Microsoft.AspNetCore.Hosting.Diagnostics" ? LogLevel.None
            : category.Split('.')[0] is "Microsoft" or "System" or "Grpc" ? LogLevel.Error
            : LogLevel.Information;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= _least;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            if (!IsEnabled(logLevel)) return;
            var (level, source) = ("TDIWEF"[(int)logLevel], category[(category.LastIndexOf('.') + 1)..]);
            log.Add(string.Create(CultureInfo.InvariantCulture,
                $"{level} {DateTime.UtcNow:HH:mm:ss.fff} {source}] {formatter(state, exception)} {exception}").TrimEnd());
        }
    }
}
