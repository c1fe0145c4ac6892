namespace MiniKube.Node.Kubelet;

/// <summary>Everything the kubelet logs.</summary>
internal static partial class KubeletLog
{
    [LoggerMessage(Level = LogLevel.Warning, Message = "pod {Pod}: {Problem}")]
    public static partial void PodRoundFailed(this ILogger log, string pod, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "pod {Pod} has ended: {Phase}")]
    public static partial void PodEnded(this ILogger log, string pod, string phase);

    [LoggerMessage(Level = LogLevel.Debug, Message = "status of pod {Pod} was refused: {Problem}")]
    public static partial void StatusRefused(this ILogger log, string pod, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "checkpoint {File} cannot be read: {Problem}")]
    public static partial void CheckpointUnreadable(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "checkpoint {File} cannot be written: {Problem}")]
    public static partial void CheckpointUnwritable(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the API server does not answer: running the {Count} pods of the checkpoint")]
    public static partial void UsingCheckpoint(this ILogger log, int count);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the stream of runtime events broke: {Problem}")]
    public static partial void RuntimeEventsLost(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Debug, Message = "watch of {Kind} {Name}: {Problem}")]
    public static partial void ObjectWatchFailed(this ILogger log, string kind, string name, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "registered node {Node}")]
    public static partial void Registered(this ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Warning, Message = "node {Node} is not registered yet: {Problem}")]
    public static partial void NotRegistered(this ILogger log, string node, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "node {Node} was deleted; restart the kubelet to register it again")]
    public static partial void NodeDeleted(this ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Information, Message = "node {Node} is now {State}: {Message}")]
    public static partial void NodeReadiness(this ILogger log, string node, string state, string message);

    [LoggerMessage(Level = LogLevel.Warning, Message = "node status was not written: {Problem}")]
    public static partial void NodeStatusFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "failed to measure the node's available resources: {Problem}")]
    public static partial void NodeNotMeasured(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "{File} cannot be read, so the node reports no event SystemOOM: {Problem}")]
    public static partial void NoKernelLog(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "--make-iptables-util-chains: {Problem}")]
    public static partial void IptablesChainsFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    public static partial void TlsWarning(this ILogger log, string warning);

    [LoggerMessage(Level = LogLevel.Warning, Message = "lease was not renewed: {Problem}")]
    public static partial void LeaseFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "pod CIDR is {Cidr}")]
    public static partial void PodCidr(this ILogger log, string cidr);

    [LoggerMessage(Level = LogLevel.Warning, Message = "failed to pass the pod CIDR to the runtime: {Problem}")]
    public static partial void PodCidrFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "cleaned up {What} {Name}")]
    public static partial void CleanedUp(this ILogger log, string what, string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "cleaning up: {Problem}")]
    public static partial void CleanUpFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "changing a cgroup: {Problem}")]
    public static partial void CgroupChangeFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "serving on {Address}")]
    public static partial void Serving(this ILogger log, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "certificate of {Signer} requested: {Request} waits for approval")]
    public static partial void CertificateRequested(this ILogger log, string signer, string request);

    [LoggerMessage(Level = LogLevel.Information, Message = "certificate of {Signer} renewed, valid until {End:u}")]
    public static partial void CertificateRenewed(this ILogger log, string signer, DateTime end);

    [LoggerMessage(Level = LogLevel.Warning, Message = "certificate of {Signer} was not renewed: {Problem}")]
    public static partial void CertificateNotRenewed(this ILogger log, string signer, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "starting with an expired client certificate: {Problem}")]
    public static partial void StartingWithExpiredCertificate(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "a default route is missing; using the node addresses [{Addresses}] until there is one. Set --node-ip to choose them")]
    public static partial void NoDefaultRoute(this ILogger log, string addresses);

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot read the certificate in {Kubeconfig}, keeping the current one: {Problem}")]
    public static partial void KubeconfigNotReloaded(this ILogger log, string kubeconfig, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "session {Kind} {Path} failed: {Problem}")]
    public static partial void SessionFailed(this ILogger log, string kind, string path, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "static pod {File}: {Problem}")]
    public static partial void StaticPodInvalid(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "created the mirror pod {Pod} without its labels, so Services and NetworkPolicies cannot select it by label: {Problem}")]
    public static partial void MirrorPodHasNoLabels(this ILogger log, string pod, string problem);

    [LoggerMessage(Level = LogLevel.Warning,
        Message = "--node-labels applies only when a node registers; to set {Label}={Value} on this node, use kubectl label")]
    public static partial void NodeLabelNotApplied(this ILogger log, string label, string value);

    [LoggerMessage(Level = LogLevel.Information, Message = "the node is shutting down; its pods have {Seconds} seconds to end")]
    public static partial void ShuttingDown(this ILogger log, double seconds);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Object}: {Type} {Reason}: {Message}")]
    public static partial void EventRecorded(this ILogger log, string @object, string type, string reason, string message);

    [LoggerMessage(Level = LogLevel.Error, Message = "volume record {File} cannot be read: {Problem}")]
    public static partial void VolumeRecordUnreadable(this ILogger log, string file, string problem);

    [LoggerMessage(Level = LogLevel.Information, Message = "CSI driver {Driver} is registered at {Endpoint}")]
    public static partial void DriverRegistered(this ILogger log, string driver, string endpoint);

    [LoggerMessage(Level = LogLevel.Information, Message = "CSI driver {Driver} is not registered any more")]
    public static partial void DriverRemoved(this ILogger log, string driver);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the plugin at {Socket} was not registered: {Problem}")]
    public static partial void DriverRefused(this ILogger log, string socket, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the node was not labelled for a CSI driver: {Problem}")]
    public static partial void TopologyRefused(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Debug, Message = "CSINode was not written: {Problem}")]
    public static partial void CsiNodeFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "container {Container}: subPath of volumeMount {Mount} is refused: {Problem}")]
    public static partial void SubPathRefused(this ILogger log, string container, string mount, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "what pods use could not be measured: {Problem}")]
    public static partial void EvictionFailed(this ILogger log, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The disk is nearly full; removing dead containers and their logs")]
    public static partial void DiskFull(this ILogger log);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the files of image {Image} were damaged, and have been unpacked again")]
    public static partial void ImageRepaired(this ILogger log, string image);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the files of image {Image} are damaged; it must be pulled or loaded again")]
    public static partial void ImageDamaged(this ILogger log, string image);

    [LoggerMessage(Level = LogLevel.Information, Message = "the files of image {Image} were not checked: {Problem}")]
    public static partial void ImageNotChecked(this ILogger log, string image, string problem);
}
