namespace MiniKube.Twins.Tests.Scheduler;

internal static class CompareSchedulerCommand
{
    public static Task<int> RunAsync(string[] args) => throw new NotImplementedException(args.ToString());
}
