namespace MiniKube.Kubelet.Tests.Resources;

public sealed class SwapTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-swap-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true, "memory.swap.max", "0")]
    [InlineData(true, "memory.max", null)]
    [InlineData(false, "memory.memsw.limit_in_bytes", null)]
    public void A_container_without_a_memory_limit_gets_no_swap_if_the_kernel_can_enforce_that(bool isV2, string file, string? expected)
    {
        File.WriteAllText(Path.Combine(Directory.CreateDirectory($"{_folder}/child").FullName, file), "max");
        var config = ContainerConfigs.Build(new()
        {
            Pod = Samples.Pod(),
            Container = new() { Name = "app" },
            ImageRef = "image",
            Environment = [],
            HasCgroupV2 = isV2,
            CanLimitSwap = SwapController.IsAvailable(_folder),
        });
        Assert.Equal(expected, config.Linux.Resources.Unified.GetValueOrDefault("memory.swap.max"));
    }
}
