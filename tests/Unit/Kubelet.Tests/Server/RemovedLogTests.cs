using System.Text;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Kubelet.Tests.Server;

/// <summary>A client that stops reading in the middle of a log.</summary>
public sealed class RemovedLogTests : IDisposable
{
    private const string Prefix = "2026-01-01T00:00:00.1Z stdout F ";
    private const int Lines = 2000;

    private readonly FakeTimeProvider _time = new();
    private readonly StalledClient _client = new();
    private readonly string _file = Path.GetTempFileName();

    public RemovedLogTests() => File.WriteAllLines(_file, Enumerable.Repeat(Prefix + "old", Lines));

    public void Dispose()
    {
        _client.Dispose();
        File.Delete(_file);
    }

    [Fact]
    public async Task A_removed_log_is_closed_while_the_client_is_stalled()
    {
        var reading = await StallAsync();

        File.Delete(_file);
        await PassAsync(seconds: 40);

        Assert.DoesNotContain(Directory.GetFiles("/proc/self/fd"), IsTheLog);
        _client.Resumed.SetResult();
        await Assert.ThrowsAsync<TimeoutException>(() => reading);
    }

    [Theory]
    [InlineData(true, 25)]
    [InlineData(false, 600)]
    public async Task A_client_gets_all_lines_unless_the_log_was_removed_long_ago(bool isRemoved, int seconds)
    {
        var reading = await StallAsync();

        if (isRemoved) File.Delete(_file);
        await PassAsync(seconds);

        Assert.Equal(Lines, (await ResumeAsync(reading)).Length);
    }

    [Theory]
    [InlineData(25, true)]
    [InlineData(40, false)]
    public async Task A_rotated_log_is_followed_into_its_new_file(int seconds, bool isComplete)
    {
        var reading = await StallAsync();

        File.Delete(_file);
        await File.WriteAllLinesAsync(_file, [Prefix + "new"]);
        await PassAsync(seconds);

        var lines = await ResumeAsync(reading);
        Assert.Equal(["old", "new"], lines.Distinct());
        Assert.Equal(isComplete, lines.Length == Lines + 1);
    }

    [Fact]
    public async Task Without_tenants_a_slow_client_gets_all_lines_of_a_removed_log()
    {
        var reading = await StallAsync(isMultiTenant: false);

        File.Delete(_file);
        await PassAsync(seconds: 40);

        Assert.Equal(Lines, (await ResumeAsync(reading)).Length);
    }

    private bool IsTheLog(string descriptor)
    {
        try
        {
            return new FileInfo(descriptor).LinkTarget?.StartsWith(_file, StringComparison.Ordinal) == true;
        }
        catch (IOException)
        {
            return false; // another test has closed it
        }
    }

    // Without the synchronization context of the test, the reader's timers continue within Advance.
    private Task PassAsync(int seconds) => Task.Run(() =>
    {
        for (var i = 0; i < seconds; i++) _time.Advance(TimeSpan.FromSeconds(1));
    });

    private async Task<Task> StallAsync(bool isMultiTenant = true)
    {
        var reading = Task.Run(() => new LogReader(new KeyedLocks(), _time) { MultiTenant = isMultiTenant }
            .CopyAsync("ns", _file, new LogOptions { Follow = true }, _ => Task.FromResult(false), _client, default));
        await await Task.WhenAny(_client.Stalled.Task, reading);
        return reading;
    }

    private async Task<string[]> ResumeAsync(Task reading)
    {
        _client.Resumed.SetResult();
        await reading;
        return Encoding.UTF8.GetString(_client.ToArray()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    private sealed class StalledClient : MemoryStream
    {
        public TaskCompletionSource Stalled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resumed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Stalled.TrySetResult();
            await Resumed.Task;
            await base.WriteAsync(buffer, cancellationToken);
        }
    }
}
