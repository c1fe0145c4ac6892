using System.Globalization;

namespace MiniKube.Simulation.Tests.Store;

/// <summary>Runs many seeds on all processors until one fails.</summary>
public sealed class Batch(int first, int count, Func<int, StoreSettings> settings)
{
    private readonly int _end = first + count;
    private int _next = first;
    private long _events;
    private long _answers;
    private long _virtualMicros;
    private long _explained;
    private long _undecided;

    public long Events => _events;

    public long Answers => _answers;

    /// <summary>The number of keys whose history is linearizable.</summary>
    public long Explained => _explained;

    /// <summary>The number of keys for which the check was given up.</summary>
    public long Undecided => _undecided;

    public TimeSpan VirtualTime => TimeSpan.FromMicroseconds(_virtualMicros);

    /// <summary>The batch for the test run. MK_SIM_SEED=n runs only that seed, MK_SIM_SEEDS=n sets the number of seeds.</summary>
    public static Batch FromEnvironment((int First, int Count) seeds)
    {
        if (Number("MK_SIM_SEED") is { } one) return new Batch(one, 1, StoreSettings.FromSeed);
        if (Number("MK_SIM_SEEDS") is { } many) seeds = (0, many);
        return new Batch(seeds.First, seeds.Count, StoreSettings.FromSeed);
    }

    /// <summary>The first failure; null if all seeds pass.</summary>
    public Finding? Run()
    {
        Finding? found = null;
        Thread[] workers = [.. Enumerable.Range(0, Environment.ProcessorCount).Select(_ => new Thread(() =>
        {
            while (Volatile.Read(ref found) is null && Take() is { } seed)
            {
                if (RunOne(settings(seed)) is { } finding) Interlocked.CompareExchange(ref found, finding, null);
            }
        }))];
        foreach (Thread worker in workers) worker.Start();
        foreach (Thread worker in workers) worker.Join();
        return found;
    }

    private int? Take()
    {
        int seed = Interlocked.Increment(ref _next) - 1;
        return seed < _end ? seed : null;
    }

    private Finding? RunOne(StoreSettings settings)
    {
        try
        {
            var world = StoreWorld.Run(settings);
            Interlocked.Add(ref _events, world.Queue.Count);
            Interlocked.Add(ref _answers, world.Answers);
            Interlocked.Add(ref _virtualMicros, world.Queue.Now);
            Interlocked.Add(ref _explained, world.History.Explained);
            Interlocked.Add(ref _undecided, world.History.Undecided);
            return null;
        }
        catch (Exception failure)
        {
            return new Finding(settings, failure);
        }
    }

    private static int? Number(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), NumberStyles.None, CultureInfo.InvariantCulture, out int value)
            ? value
            : null;
}

/// <summary>A failing seed.</summary>
public sealed record Finding(StoreSettings Settings, Exception Failure)
{
    private const int Shown = 80;

    /// <summary>Runs the seed again and returns all events. The text says whether it fails in the same way.</summary>
    public IReadOnlyList<string> Replay()
    {
        var lines = new List<string>();
        try
        {
            StoreWorld.Run(Settings, lines);
            lines.Add($"the second run passed: the simulation is not deterministic. The first run of seed {Settings.Seed}: {Failure}");
        }
        catch (Exception again)
        {
            lines.Add(again.Message == Failure.Message ? $"again: {again.Message}" : $"the second run failed differently: {again}");
        }

        return lines;
    }

    public override string ToString()
    {
        IReadOnlyList<string> lines = Replay();
        return $"seed {Settings.Seed}: {Failure}\n{Settings}\nthe last of {lines.Count} events:\n{string.Join('\n', lines.TakeLast(Shown))}";
    }
}
