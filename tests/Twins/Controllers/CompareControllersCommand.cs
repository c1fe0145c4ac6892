namespace MiniKube.Twins.Tests.Controllers;

internal static class CompareControllersCommand
{
    public static Task<int> RunAsync(string[] args) => throw new NotImplementedException(args.ToString());
}
