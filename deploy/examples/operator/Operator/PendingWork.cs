using System.Diagnostics;
using System.Threading.Channels;

namespace Databases;

/// <summary>The names that need to be reconciled. One that fails is tried again, after a pause that doubles each time.</summary>
public sealed class PendingWork
{
    private readonly Channel<string> _names = Channel.CreateUnbounded<string>();
    private readonly Dictionary<string, int> _failures = [];

    public void Add(string name) => _names.Writer.TryWrite(name);

    public async Task RunAsync(Func<string, CancellationToken, Task> reconcile, CancellationToken cancellationToken)
    {
        await foreach (var name in _names.Reader.ReadAllAsync(cancellationToken))
        {
            try
            {
                await reconcile(name, cancellationToken);
                Trace.WriteLine($"reconciled {name}");
                _failures.Remove(name);
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                Trace.WriteLine($"reconciling {name}: {e.Message}");
                var failures = _failures[name] = _failures.GetValueOrDefault(name) + 1;
                _ = AddLaterAsync(name, TimeSpan.FromMilliseconds(25 << Math.Min(failures, 6)), cancellationToken);
            }
        }
    }

    private async Task AddLaterAsync(string name, TimeSpan pause, CancellationToken cancellationToken)
    {
        await Task.Delay(pause, cancellationToken);
        Add(name);
    }
}
