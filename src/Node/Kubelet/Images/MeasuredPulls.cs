using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Images;

/// <summary>Reports pulls that do not go through the CRI as the runtime operation <c>pull_image</c>.</summary>
internal sealed class MeasuredPulls(IImagePulls inner, RuntimeMetrics metrics) : IImagePulls
{
    public Task<Cri.Image> PullAsync(PullAttempt pull, CancellationToken cancellationToken) =>
        metrics.MeasureAsync("pull_image", inner.PullAsync(pull, cancellationToken));

    public Task<bool> IsRecordedAsync(Cri.Image image, CancellationToken cancellationToken) =>
        inner.IsRecordedAsync(image, cancellationToken);

    public Task<bool> EnsureIntactAsync(Cri.Image image, CancellationToken cancellationToken) =>
        inner.EnsureIntactAsync(image, cancellationToken);
}
