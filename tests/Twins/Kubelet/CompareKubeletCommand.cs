namespace MiniKube.Twins.Tests.Kubelet;

internal static class CompareKubeletCommand
{
    public static Task<int> RunAsync(string[] args) => throw new NotImplementedException(args.ToString());
}
