-- The streams add a small file each second.
OPTIMIZE delta.`${lake}/orders`;
OPTIMIZE delta.`${lake}/dead_letters`;

VACUUM delta.`${lake}/orders`;
VACUUM delta.`${lake}/dead_letters`;
VACUUM delta.`${lake}/report`;
