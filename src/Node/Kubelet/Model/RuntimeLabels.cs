namespace MiniKube.Node.Kubelet.Model;

/// <summary>The labels and annotations by which a kubelet recognises its own sandboxes and containers, also after a
/// restart of itself. They have the names that Kubernetes uses.</summary>
public static class RuntimeLabels
{
    public const string PodName = "io.kubernetes.pod.name";
    public const string PodNamespace = "io.kubernetes.pod.namespace";
    public const string PodUid = "io.kubernetes.pod.uid";
    public const string ContainerName = "io.kubernetes.container.name";
    public const string TerminationMessageFile = "io.kubernetes.container.terminationMessageFile";

    public const string ContainerHash = "io.kubernetes.container.hash";
    public const string ImageName = "io.kubernetes.container.imageName";
    public const string ImageDigest = "io.kubernetes.container.imageDigest";
    public const string RestartCount = "io.kubernetes.container.restartCount";
    public const string TerminationMessagePolicy = "io.kubernetes.container.terminationMessagePolicy";
    public const string Resources = "io.kubernetes.container.resources";
    public const string GracePeriod = "io.kubernetes.pod.terminationGracePeriod";
    public const string ConfigSource = "kubernetes.io/config.source";
    public const string ConfigMirror = MirrorPod.Annotation;
    public const string ConfigHash = "kubernetes.io/config.hash";
}
