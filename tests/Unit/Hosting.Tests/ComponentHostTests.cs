using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Hosting.Tests;

public sealed class ComponentHostTests
{
    [Fact]
    public async Task The_last_line_of_a_failed_process_is_the_reason()
    {
        using var log = new ListLog();
        var code = await RunAsync(log, new LoopGroup().Add("lease expiry", _ => throw new KeyNotFoundException("no such lease")).RunAsync);
        Assert.Equal(1, code);
        Assert.Equal("mk-store failed: lease expiry: no such lease", log.Lines[^1]);
        Assert.Contains(log.Errors, e => e is LoopException { InnerException: KeyNotFoundException });
    }

    [Fact]
    public async Task A_missing_file_is_reported_without_a_stack_trace()
    {
        using var log = new ListLog();
        var code = await RunAsync(log, new LoopGroup().Add("server", stop => File.ReadAllTextAsync("/no-such-file", stop)).RunAsync);
        Assert.Equal((1, "mk-store failed: server: Could not find file '/no-such-file'."), (code, log.Lines[^1]));
        Assert.Empty(log.Errors);
    }

    private static Task<int> RunAsync(ILoggerFactory logs, Func<CancellationToken, Task> body)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddComponent((_, stop) => body(stop));
        return builder.RunAsProcessAsync("mk-store", logs, trimsAfterBursts: false);
    }

    private sealed class ListLog : ILoggerFactory, ILogger
    {
        public List<string> Lines { get; } = [];

        public List<Exception> Errors { get; } = [];

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter)
        {
            Lines.Add(formatter(state, exception));
            if (exception is not null) Errors.Add(exception);
        }

        public void Dispose()
        {
        }
    }
}
