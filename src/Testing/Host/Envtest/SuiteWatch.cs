namespace MiniKube.Testing.Host.Envtest;

/// <summary>Stops this process when the test binary that started it has ended. See <see cref="Ancestry"/>.</summary>
internal static class SuiteWatch
{
    public const string ParentVariable = "MK_ENVTEST_PARENT";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500), MaxStopTime = TimeSpan.FromSeconds(10);

    /// <param name="delay">How long the process keeps serving after the suite has ended.</param>
    public static void Start(string name, TimeSpan delay = default)
    {
        if (OperatingSystem.IsWindows()) return;
        new Thread(() => Watch(name, delay)) { IsBackground = true, Name = "suite watch" }.Start();
    }

    /// <summary>The end must be seen twice: when a terminal closes, its shell exits a moment later, and leaves its jobs running.</summary>
    private static void Watch(string name, TimeSpan delay)
    {
        var ancestry = new Ancestry(Environment.ProcessId, Environment.GetEnvironmentVariable(ParentVariable), ProcessCalls.Find);
        for (var sightings = 0; sightings < 2;)
        {
            Thread.Sleep(Interval);
            var state = ancestry.Check();
            if (state == SuiteState.Detached) return;
            sightings = state == SuiteState.Ended ? sightings + 1 : 0;
        }

        Thread.Sleep(delay);
        // On another thread, because the write blocks if the output is a full pipe.
        _ = Task.Run(() => Console.Error.WriteLine($"Stopping {name}, because the process that started it has ended"));
        ProcessCalls.SignalSelf(ProcessCalls.SigTerm);
        Thread.Sleep(MaxStopTime);
        ProcessCalls.SignalSelf(ProcessCalls.SigKill);
    }
}
